// site.js SITE - opens the browsable manual from file:// in headless Chromium, offline. It searches, checks that every
// page fits a phone and shows its pictures, and saves screenshots in the current folder. Exit 1 when something is wrong.
/* eslint-env node, browser */
'use strict';
const fs = require('fs');
const path = require('path');
const { chromium } = require('playwright-core');
const site = fs.realpathSync(process.argv[2]);
const flags = ['--disable-gpu', '--no-first-run', '--disable-background-networking', '--disable-component-update',
    '--disable-sync'];
const guides = {
    'rollback': 'core/manual/BAD-UPDATE.html',
    'MaxFailedNodes': 'core/manual/RUNS.html',
    'Invoke-CauRun': 'core/manual/FROM-WINDOWS.html',
    'site order': 'core/manual/RUNS.html',
};
const screenshots = ['index.html', 'core/manual/GALLERY.html', 'core/manual/BAD-UPDATE.html'];
let failures = 0;

function fail(message) {
    console.log(`FAILED: ${message}`);
    failures++;
}

function listPages(folder) {
    return fs.readdirSync(path.join(site, folder), { withFileTypes: true }).flatMap((entry) => {
        const name = path.join(folder, entry.name);
        return entry.isDirectory() ? listPages(name) : name.endsWith('.html') ? [name] : [];
    });
}

async function checkSearch(page, query, guide) {
    await page.goto(`file://${site}/index.html`);
    await page.fill('input[name=q]', query);
    await page.press('input[name=q]', 'Enter');
    await page.waitForSelector('.search-summary:has-text("Search finished"), .search-summary:has-text("did not match")');
    const links = await page.$$eval('ul.search a', (anchors) => anchors.slice(0, 3).map((anchor) => anchor.pathname));
    const hits = links.map((link) => path.relative(site, decodeURIComponent(link)));
    console.log(`${query}: ${hits.join(', ')}`);
    if (!hits.includes(guide))
        fail(`"${query}" must find ${guide} among the first three hits`);
    await page.screenshot({ path: `search-${query.replace(' ', '-')}.png` });
}

async function checkLayout(page, name, width) {
    await page.setViewportSize({ width, height: 900 });
    await page.goto(`file://${site}/${name}`);
    if (await page.evaluate(() => document.documentElement.scrollWidth > window.innerWidth))
        fail(`${name} is wider than ${width} pixels`);
    if (await page.evaluate(() => [...document.images].some((image) => image.naturalWidth === 0)))
        fail(`${name} has a picture that does not load`);
    if (screenshots.includes(name))
        await page.screenshot({ path: `${path.basename(name, '.html')}-${width}.png`, fullPage: true });
}

// The navigation is hidden on a phone until its button is pressed.
async function checkMenu(page) {
    await page.setViewportSize({ width: 375, height: 900 });
    await page.goto(`file://${site}/index.html`);
    await page.click('.nav-overlay-icon');
    await page.click('.sidebar-tree a[href$="GALLERY.html"]');
    await page.waitForURL('**/GALLERY.html');
}

async function main() {
    const executablePath = require('child_process').execSync('command -v chromium').toString().trim();
    const browser = await chromium.launch({ executablePath, args: flags });
    const page = await browser.newPage({ offline: true });
    page.on('requestfailed', (request) => fail(`${page.url()} cannot load ${request.url()}`));
    page.on('pageerror', (error) => fail(`${page.url()}: ${error.message}`));
    for (const [query, guide] of Object.entries(guides))
        await checkSearch(page, query, guide);
    for (const name of listPages('.'))
        await checkLayout(page, name, 375);
    for (const name of screenshots)
        await checkLayout(page, name, 1280);
    await checkMenu(page);
    await browser.close();
    process.exit(failures > 0 ? 1 : 0);
}

main().catch((error) => {
    console.error(error);
    process.exit(1);
});
