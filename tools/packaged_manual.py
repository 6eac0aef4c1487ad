#!/usr/bin/env python3
"""Makes the links of a packaged manual independent of a checkout.

It adds the pages of the source that the manual links to. A link to any other missing file becomes its text and path."""
import argparse
import os
import re
from pathlib import Path
from urllib.parse import unquote

# Code comes first, so that text which looks like a link inside it stays as it is.
CODE_OR_LINK = re.compile(r"^ *(`{3,}).*?^ *\1 *$|(`+)(?:(?!\n\n).)+?\2"
                          r"|\[(?P<text>(?:`[^`]*`|[^][`])*)\]\((?P<path>[^)\s#:]+)(?:[#\s][^)]*)?\)", re.M | re.S)


def complete_page(page: Path, manual: Path, source: Path) -> list[Path]:
    """Rewrites the page, and returns the pages that it has added."""
    added: list[Path] = []

    def replace(match: re.Match[str]) -> str:
        if not match["path"]:
            return match[0]
        name = os.path.relpath(page.parent / unquote(match["path"]), manual)
        target = manual / name
        if target.suffix == ".md" and not target.exists():
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes((source / name).read_bytes())
            added.append(target)
        if target.is_file() or (target.is_dir() and Path(name).parts[:1] in (("docs",), ("deploy",))):
            return match[0]
        return f"{match['text']} (in the source)" if match["text"].strip("`/") == name else f"{match['text']} (`{name}` in the source)"

    page.write_text(CODE_OR_LINK.sub(replace, page.read_text(encoding="utf-8")), encoding="utf-8")
    return added


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("source", type=Path, help="the checkout")
    parser.add_argument("manual", type=Path, help="the copy of the manual, which is changed")
    options = parser.parse_args()
    pending = sorted(options.manual.rglob("*.md"))
    while pending:
        pending += complete_page(pending.pop(), options.manual, options.source)


if __name__ == "__main__":
    main()
