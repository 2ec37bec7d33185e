"""Sphinx's configuration for the manual; build.py prepares the sources."""
import re
from pathlib import Path
from typing import Any

from sphinx.application import Sphinx

project = "Caucus"
extensions = ["myst_parser"]
myst_heading_anchors = 4
highlight_language = "none"
smartquotes = False  # it would turn --flag into a dash

html_theme = "furo"
html_title = "Caucus manual"
html_static_path = ["site.css"]
html_css_files = ["site.css"]
html_copy_source = False
html_use_index = False
html_show_copyright = False
html_show_search_summary = False  # a browser does not let a page on file:// read other pages

# The pages work without these. Debian's build of furo.js is a module, which a browser refuses to load from file://.
UNUSED_SCRIPTS = ("jquery", "underscore", "_sphinx_javascript", "furo.js", "gumshoe")


def remove_script_tags(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    context["script_files"][:] = [script for script in context["script_files"]
                                  if not any(name in script for name in UNUSED_SCRIPTS)]


def clean_static_files(app: Sphinx, error: Exception | None) -> None:
    for file in list(Path(app.outdir, "_static").rglob("*.*")):
        if file.name.startswith(UNUSED_SCRIPTS):
            file.unlink()
        elif file.name == "furo.css":  # Debian's imports normalize.css from a web server's root
            file.write_text(re.sub(r"@import[^;]*;", "", file.read_text("utf-8")), "utf-8")


def setup(app: Sphinx) -> None:
    app.connect("html-page-context", remove_script_tags)
    app.connect("build-finished", clean_static_files)
