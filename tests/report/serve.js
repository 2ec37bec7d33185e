// serve.js CAUCUS GROWING FINISHED... - the page of `caucus serve` for each run directory: accessible, wide and narrow,
// light and dark, and no request but to its server. The records of GROWING, whose journal the caller has locked, are
// played back: the page must follow, keep the focus and say little. The test moves the page's clock.
/* eslint-env node, browser */
'use strict';
const assert = require('assert').strict;
const { spawn } = require('child_process');
const { once } = require('events');
const fs = require('fs');
const path = require('path');
const { axe, check, complain, inBrowser } = require('./look.js');
const [caucus, growing, ...finished] = process.argv.slice(2);

async function serve(dir) {
    const server = spawn(caucus, ['serve', dir, '--port', '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
    process.on('exit', () => server.kill());
    const [line] = await once(server.stdout, 'data');
    return String(line).trim();
}

async function visit(browser, url) {
    const page = await browser.newPage();
    page.on('request', (request) => request.url().startsWith(url) || complain(url, `asks for ${request.url()}`));
    page.on('pageerror', (error) => complain(url, error.message));
    page.on('console', (line) => /Content Security/.test(line.text()) && complain(url, line.text()));
    await page.goto(url);
    return page;
}

async function look(browser, url, name) {
    const page = await visit(browser, url);
    await page.evaluate(axe);
    await page.locator('summary').first().click();
    for (const colorScheme of ['light', 'dark'])
        for (const width of [1200, 360]) {
            await page.emulateMedia({ colorScheme });
            await check(page, name, width);
            await page.screenshot({ path: `serve-${name}-${colorScheme}-${width}.png`, fullPage: true });
        }
    assert.equal(await page.locator('[onclick]').count(), 0, 'names stay text');
    await page.close();
    console.log(`looked at ${name}`);
}

async function follow(browser) {
    const records = fs.readFileSync(`${growing}/records.ndjson`, 'utf8').split(/^/m);
    const where = (text) => records.flatMap((line, i) => (line.includes(text) ? [i] : []));
    const play = (last) => fs.writeFileSync(`${growing}/records.ndjson`, records.slice(0, last + 1).join(''));
    const results = where('"Type":"NodeResult"');
    for (const name of ['report.json', 'world.ndjson'])
        fs.rmSync(`${growing}/${name}`);
    fs.writeFileSync(`${growing}/trace.txt`, '2030-01-01T00:00:00.000Z cluster run Updating\n');
    play(where('"Installing"')[0]);
    const url = await serve(growing);
    await look(browser, url, 'under-way');

    const context = await browser.newContext();
    await context.addInitScript(() => {
        let now = 0;
        let due;
        let asleep = () => {};
        performance.now = () => now;
        window.setTimeout = (callback) => asleep(due = callback);
        window.pass = (ms) => new Promise((resolve) => {
            now += ms;
            asleep = () => resolve();
            due();
        });
    });
    const page = await visit(context, url);
    const pass = (seconds) => page.evaluate((ms) => window.pass(ms), seconds * 1000);
    const says = async (selector, pattern) => assert.match(await page.textContent(selector), pattern);
    for (const key of ['Tab', 'Tab', 'Enter'])
        await page.keyboard.press(key);

    play(where('"Restarting"')[0]);
    await pass(2);
    await says('#lanes', /Restarting/);
    await says('[role=status]', /^$/); // a step is no news
    play(results[0]);
    await pass(2);
    await says('[role=status]', /1 of 4 nodes done/);
    play(results[1]);
    await pass(2);
    await says('.cards', /2 of 4 done/);
    await says('[role=status]', /1 of 4 nodes done/); // too soon for more
    await pass(15);
    await says('[role=status]', /2 of 4 nodes done/);
    assert.equal(await page.locator('details[open] > summary:focus').count(), 1, 'the lane stays open and focused');

    await page.keyboard.press('Shift+Tab');
    await page.keyboard.press('Space');
    play(results[2]);
    await pass(2);
    await says('.cards', /2 of 4 done/); // frozen
    await page.keyboard.press('Space');
    await page.route(url, (route) => route.abort());
    await pass(15);
    await says('[role=status]', /No connection/);
    await page.unroute(url);
    play(records.length);
    await page.evaluate(() => void window.pass(2000));
    await page.waitForSelector('main[data-final]');
    await says('[role=status]', /Succeeded. 4 of 4 nodes done/);
    await says('#link', /^$/);
    console.log('followed a run to its end');
}

inBrowser(async (browser) => {
    for (const dir of finished)
        await look(browser, await serve(dir), path.basename(dir));
    await follow(browser);
});
