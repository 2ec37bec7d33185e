// Keeps the page fresh: fetches it again and changes only what differs, so that the focus, open lanes and a screen
// reader's place stay as they are.
/* eslint-env browser */
'use strict';
const ASK_MS = 2000;
const PATIENCE_MS = 15000;
const SPEAK_MS = 15000; // at least so long between two announcements
const main = document.querySelector('main');
const [link, freeze, spoken] = ['link', 'freeze', 'spoken'].map((id) => document.getElementById(id));
const news = () => document.getElementById('news').textContent;
let frozen = false;
let said = news();
let saidAt = -Infinity;

function patch(old, fresh) {
    if (old.isEqualNode(fresh))
        return;
    if (old.nodeName !== fresh.nodeName || old.nodeType !== Node.ELEMENT_NODE) {
        old.replaceWith(fresh);
        return;
    }
    for (const name of old.getAttributeNames())
        if (name !== 'open' && !fresh.hasAttribute(name))
            old.removeAttribute(name);
    for (const { name, value } of fresh.attributes)
        if (old.getAttribute(name) !== value)
            old.setAttribute(name, value);
    const had = [...old.childNodes];
    const wanted = [...fresh.childNodes];
    wanted.forEach((child, i) => (had[i] ? patch(had[i], child) : old.append(child)));
    had.slice(wanted.length).forEach((child) => child.remove());
}

function speak(text, last) {
    if (text !== said && (last || performance.now() - saidAt >= SPEAK_MS)) {
        spoken.textContent = said = text;
        saidAt = performance.now();
    }
}

// The page as it is now, or null.
async function ask() {
    try {
        const answer = await fetch(location.pathname, { signal: AbortSignal.timeout(PATIENCE_MS) });
        const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
        return page.getElementById('news') && page;
    } catch (error) {
        return null;
    }
}

async function follow() {
    while (!('final' in main.dataset)) {
        freeze.hidden = false;
        await new Promise((resolve) => setTimeout(resolve, ASK_MS));
        const page = frozen ? null : await ask();
        if (frozen)
            continue;
        if (page) {
            patch(main, page.querySelector('main'));
            patch(document.querySelector('title'), page.querySelector('title'));
        }
        link.textContent = page ? '' : 'No connection. Trying again.';
        speak(link.textContent || news(), 'final' in main.dataset);
    }
    freeze.hidden = document.activeElement !== freeze;
}

freeze.addEventListener('click', () => {
    frozen = !frozen;
    freeze.textContent = frozen ? 'Follow the run' : 'Freeze page';
    link.textContent = frozen ? 'Page frozen' : '';
});
follow();
