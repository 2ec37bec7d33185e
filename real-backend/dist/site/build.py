#!/usr/bin/env -S python3 -B
"""Builds the manual as a site that can be browsed and searched without a network.

The site has README.md and every page that its links lead to. The README's table of guides and the tables of the index
become the navigation, and the search prefers the guides.
The commands of the gallery are executed, and each one's timeline is inserted below it.
"""
import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
TOP = HERE.parents[2]
README = Path("README.md")
INDEX = Path("core/manual/README.md")
GALLERY = Path("core/manual/GALLERY.md")
LINK = re.compile(r"(?<=\]\()[\w./-]+(?=[#)])")


def copy_pages(source: Path) -> set[Path]:
    """Copies README.md as index.md, and all files that are reachable from it. Returns the pages."""
    pending, seen = [README], {README}
    while pending:
        file = pending.pop()
        copy = source / ("index.md" if file == README else file)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.suffix != ".md":
            shutil.copyfile(TOP / file, copy)
            continue
        text = (TOP / file).read_text("utf-8")
        targets = {link: Path(os.path.normpath(file.parent / link)) for link in LINK.findall(text)}
        for link, target in targets.items():
            if target == README:
                text = text.replace(f"]({link}", f"]({link.removesuffix(README.name)}index.md")
            if target not in seen and (TOP / target).is_file():
                seen.add(target)
                pending.append(target)
        copy.write_text(text, "utf-8")
    return {file for file in seen if file.suffix == ".md"} - {README}


def read_guides() -> list[Path]:
    """Returns the pages in the README's table of guides."""
    section = (TOP / README).read_text("utf-8").partition("\n## Manual\n")[2]
    return [Path(link) for row in section.splitlines() if row.startswith("|") for link in LINK.findall(row)]


def read_index() -> list[tuple[str, list[Path]]]:
    """Returns each heading of the index with its pages."""
    sections = [part.partition("\n") for part in (TOP / INDEX).read_text("utf-8").split("\n## ")[1:]]
    return [(heading, [Path(os.path.normpath(INDEX.parent / link)) for link in LINK.findall(table)])
            for heading, _, table in sections]


def add_navigation(index: Path, pages: set[Path]) -> None:
    """Appends the navigation: the guides, the sections of the index, and the remaining pages."""
    text = index.read_text("utf-8")
    sections = [("Guides", [*read_guides(), INDEX]), *read_index()]
    remaining = set(pages)
    for caption, links in [*sections, ("Further pages", sorted(pages))]:
        entries = [link for link in dict.fromkeys(links) if link in remaining]
        remaining -= set(entries)
        if entries:
            text += f"\n```{{toctree}}\n:hidden:\n:caption: {caption}\n\n" + "".join(f"{page}\n" for page in entries) + "```\n"
    index.write_text(text, "utf-8")


def write_scorer(scorer: Path) -> None:
    """A guide with the search term in a heading ranks above all reference pages; one that only mentions it does not."""
    guides = json.dumps([str(page.with_suffix("")) for page in read_guides()])
    scorer.write_text(f"Scorer.score = ([page, , , , score]) => {guides}.includes(page) ? 10 * score : score;\n", "utf-8")


def add_pictures(gallery: Path, caucus: Path, runs: Path) -> None:
    def simulate(block: re.Match[str]) -> str:
        arguments = shlex.split(block[1], comments=True)
        name = arguments[arguments.index("--out") + 1]
        result = subprocess.run([caucus, *arguments], cwd=runs, stdin=subprocess.DEVNULL, capture_output=True,
                                encoding="utf-8", check=False)
        timeline = runs / name / "timeline.svg"
        if not timeline.exists():
            sys.exit(f"{GALLERY}: `caucus {block[1]}` drew no timeline; is gnuplot installed?\n{result.stderr}")
        shutil.copyfile(timeline, gallery.with_name(f"{name}.svg"))
        return f"{block[0]}\n[![The timeline of the run {name}]({name}.svg)]({name}.svg)\n"

    gallery.write_text(re.sub(r"^    \$ caucus (simulate .*)\n(?:    .*\n)*", simulate, gallery.read_text("utf-8"), flags=re.M),
                       "utf-8")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("caucus", type=Path, help="the built program, such as build/bin/caucus")
    parser.add_argument("out", type=Path, help="the directory of the site; an earlier site in it is replaced")
    parser.add_argument("--sphinx", default="sphinx-build", help="the program sphinx-build")
    arguments = parser.parse_args()
    if arguments.out.exists() and not (arguments.out / "searchindex.js").exists():
        parser.error(f"{arguments.out} exists, and is not a site")
    with tempfile.TemporaryDirectory() as work:
        source, html, scorer = Path(work, "source"), Path(work, "html"), Path(work, "scorer.js")
        write_scorer(scorer)
        add_navigation(source / "index.md", copy_pages(source))
        add_pictures(source / GALLERY, arguments.caucus.resolve(), Path(work))
        status = subprocess.run([arguments.sphinx, "-q", "-W", "--keep-going", "-c", HERE, "-d", Path(work, "cache"),
                                 "-D", f"html_search_scorer={scorer}", source, html], check=False).returncode
        if status == 0:
            shutil.rmtree(arguments.out, ignore_errors=True)
            shutil.copytree(html, arguments.out,
                            ignore=shutil.ignore_patterns(".buildinfo", "objects.inv", "_sources", "scripts"))
    return status


if __name__ == "__main__":
    sys.exit(main())
