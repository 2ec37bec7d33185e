// look.js NAME=PAGE... - looks at pages in headless Chromium: an accessibility check (axe-core) wide and narrow, each
// scrollable part reached by the keyboard, nothing asked of a network; a picture of each in colour and in grey, NAME.png
// and NAME-grey.png, and NAME.pdf, in the present folder. A NAME that starts with `readme-` must also fit one screen.
// Exit 1 when something is wrong. NODE_PATH tells where its two modules are.
/* eslint-env node, browser */
'use strict';
const fs = require('fs');
const { chromium } = require('playwright-core');
const axe = fs.readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const flags = ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking',
    '--disable-component-update', '--disable-sync'];
let wrong = 0;

function complain(name, what) {
    console.log(`FAILED: ${name}: ${what}`);
    wrong++;
}

async function check(page, name, width) {
    await page.setViewportSize({ width, height: 900 });
    const result = await page.evaluate(async () => await window.axe.run());
    for (const rule of result.violations)
        complain(name, `${width} wide: ${rule.id}: ${rule.help}: ${rule.nodes[0].html.slice(0, 200)}`);
    if (await page.evaluate(() => document.documentElement.scrollWidth > window.innerWidth))
        complain(name, `${width} wide: it has to be scrolled sideways as a whole`);
    return result.passes.length;
}

// Every part that can be scrolled gets the focus, in the order of the page. Enter opens a folded section.
async function tab(page, name) {
    const wanted = await page.evaluate(() => document.querySelectorAll('.scroll').length);
    const links = await page.evaluate(() => document.querySelectorAll('a[href], summary').length);
    let reached = 0;
    for (let i = 0; i < wanted + links; i++) {
        await page.keyboard.press('Tab');
        if (await page.evaluate(() => document.activeElement.matches('details:not([open]) > summary')))
            await page.keyboard.press('Enter');
        reached += await page.evaluate(() => document.activeElement.classList.contains('scroll'));
    }
    if (reached !== wanted)
        complain(name, `the keyboard reaches ${reached} of ${wanted} tables`);
    return wanted;
}

// The verdict and the whole first picture fit a laptop's screen.
async function checkFirstScreen(page, name) {
    await page.setViewportSize({ width: 1280, height: 800 });
    for (const selector of ['.outcome', 'figure svg']) {
        const box = await page.locator(selector).first().boundingBox();
        if (box.y + box.height > 800 || box.x + box.width > 1280)
            complain(name, `${selector} is not visible without scrolling`);
    }
    await page.screenshot({ path: `${name}-screen.png` });
}

// No column of a comparison is cut off in a small window.
async function checkTableFits(page, name) {
    await page.setViewportSize({ width: 1100, height: 900 });
    if (await page.locator('.scroll[aria-label="Results"]').evaluate((box) => box.scrollWidth > box.clientWidth))
        complain(name, '1100 wide: the results are cut off');
}

async function look(browser, name, file) {
    const page = await browser.newPage();
    page.on('request', (request) => {
        if (!/^(file|data):/.test(request.url()))
            complain(name, `asks for ${request.url()}`);
    });
    page.on('pageerror', (error) => complain(name, error.message));
    await page.goto(`file://${fs.realpathSync(file)}`);
    await page.evaluate(axe);
    if (name.startsWith('readme-'))
        await checkFirstScreen(page, name);
    if (name === 'comparison')
        await checkTableFits(page, name);
    const rules = await check(page, name, 1200);
    await check(page, name, 420);
    const tables = await tab(page, name);
    await page.setViewportSize({ width: 1200, height: 900 });
    await page.pdf({ path: `${name}.pdf`, format: 'A4', margin: { top: '1cm', bottom: '1cm', left: '1cm', right: '1cm' } });
    if (!process.env.NO_PICTURES) {
        await page.screenshot({ path: `${name}.png`, fullPage: true });
        await page.addStyleTag({ content: 'html { filter: grayscale(1) }' });
        await page.screenshot({ path: `${name}-grey.png`, fullPage: true });
    }
    console.log(`ok      ${name}: ${rules} rules hold, the keyboard reaches ${tables} tables`);
    await page.close();
}

// Gives `test` a browser; the exit code says whether something was wrong.
async function inBrowser(test) {
    const browser = await chromium.launch({ executablePath: process.env.CHROMIUM || '/usr/bin/chromium', args: flags });
    await test(browser);
    await browser.close();
    process.exit(wrong > 0 ? 1 : 0);
}

module.exports = { axe, check, complain, inBrowser };
if (require.main === module)
    inBrowser(async (browser) => {
        for (const word of process.argv.slice(2))
            await look(browser, ...word.split('='));
    });
