"""MkDocs hooks that make a site of Markdown that is written for GitHub, and add the API references."""

import logging
import os
import re
from collections.abc import Iterator
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

from markdown_it import MarkdownIt
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files, InclusionLevel
from mkdocs.structure.pages import Page
from mkdocs.utils import get_relative_url

import grpc_reference
import rest_reference

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parent.parent
DOCS = CHECKOUT / "docs"
OPENAPI = CHECKOUT / "mq-web/target/classes/io/mq/web/openapi.yaml"
COPIES = {
    "api/openapi.yaml": OPENAPI,
    "assets/site.css": HERE / "site.css",
    "assets/iframe-worker/shim.js": HERE / "node_modules/iframe-worker/shim/index.js",
    "assets/iframe-worker/LICENSE": HERE / "node_modules/iframe-worker/LICENSE",
    "assets/mermaid/mermaid.js": HERE / "node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js",
    "assets/mermaid/LICENSE": HERE / "node_modules/@mermaid-js/tiny/LICENSE",
    "assets/mermaid/THIRD_PARTY_NOTICES": HERE / "node_modules/@mermaid-js/tiny/THIRD_PARTY_NOTICES",
}
DIAGRAM_START = '<pre class="mermaid"><code>'
# Material cannot recolour Mermaid's usual theme, which is unreadable on a dark page.
DIAGRAM_CONFIG = "---\nconfig: {theme: default, look: classic}\n---\n"
RELATIVE_LINK = re.compile(r"(?<=]\()[^:#)\s]+(?=[#)])")

log = logging.getLogger("mkdocs.hooks")


def site_path(source: Path) -> str:
    if source.is_relative_to(DOCS):
        return (source / "README.md" if source.is_dir() else source).relative_to(DOCS).as_posix()
    # Some web servers hide names that start with a dot.
    path = f"project/{source.relative_to(CHECKOUT).as_posix()}".replace("/.", "/")
    return path.removesuffix(".md") + ".md"


def as_markdown(source: Path) -> str:
    """Returns a page's text, or a page that shows a source file or lists a directory."""
    if source.suffix == ".md":
        return source.read_text("utf-8")
    head = f"---\nsearch:\n  exclude: true\n---\n# {source.relative_to(CHECKOUT)}\n\n"
    if source.is_dir():
        names = sorted(file.name for file in source.iterdir() if file.is_file() and not file.name.startswith("."))
        return head + "".join(f"- [{name}]({source.name}/{name})\n" for name in names)
    return f"{head}````{source.suffix[1:]}\n{source.read_text('utf-8')}\n````\n"


def pages() -> Iterator[tuple[Path, str]]:
    """Yields the pages in docs/ and whatever they link to elsewhere in the checkout, with links for the site."""
    sources = sorted(DOCS.rglob("*.md"))

    def follow(link: str, source: Path) -> str:
        target = Path(os.path.normpath(source.parent / link))
        if not target.exists() or not target.is_relative_to(CHECKOUT):
            return link  # MkDocs reports it.
        if not target.is_relative_to(DOCS) and target not in sources:
            sources.append(target)
        return os.path.relpath(site_path(target), Path(site_path(source)).parent)

    for source in sources:
        yield source, RELATIVE_LINK.sub(lambda link: follow(link[0], source), as_markdown(source))


def javadoc() -> Iterator[tuple[str, bytes]]:
    """Yields the files of the Javadoc jars in the Java client's package."""
    [package] = CHECKOUT.glob("target/dist/mq-client-*-repository.zip")
    with ZipFile(package) as repository:
        for path in repository.namelist():
            if path.endswith("-javadoc.jar"):
                artifact, jar = path.split("/")[-3], ZipFile(BytesIO(repository.read(path)))
                yield from ((f"api/{artifact}/{name}", jar.read(name)) for name in jar.namelist() if name[-1] != "/")


def on_files(files: Files, config: MkDocsConfig) -> None:
    def add(path: str, content: str | bytes, inclusion: InclusionLevel = InclusionLevel.INCLUDED) -> None:
        files.append(File.generated(config, path, content=content, inclusion=inclusion))

    for source, text in pages():
        if source.is_relative_to(DOCS):
            files.get_file_from_path(site_path(source)).content_string = text
        else:
            add(site_path(source), text, InclusionLevel.NOT_IN_NAV)
    for path, source in COPIES.items():
        add(path, source.read_bytes())
    for path, content in javadoc():
        add(re.sub(r"\.md$", ".txt", path), content)  # Its licence notices are not pages of the manual.
    add("api/rest.md", "\n".join(rest_reference.lines(OPENAPI)))
    add("api/grpc.md", "\n".join(grpc_reference.lines(CHECKOUT / "proto")))


def reindent_lists(markdown: str) -> str:
    """Unlike GitHub, Python-Markdown needs a blank line before a list item, and four spaces before its content."""
    lines = markdown.split("\n")
    items = [token for token in MarkdownIt().disable("inline").parse(markdown) if token.type == "list_item_open"]
    for item in items:
        first, end = item.map
        padding = " " * (4 - len(f"{item.info}{item.markup} "))
        lines[first:end] = ["\n" + lines[first], *(padding + line for line in lines[first + 1:end])]
    return "\n".join(lines)


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    if page.file.src_uri == "reference/api.md":
        # The page only names these files, because links to them would be broken on GitHub and in the packages.
        markdown = re.sub(r"`(api/\w+)\.html`", r"[\g<0>](../\1.md)", markdown)
        markdown = re.sub(r"`(api/[\w-]+/index\.html)`", r"[\g<0>](../\1)", markdown)
    if page.file.src_uri.startswith(("api/", "decisions/", "project/CHANGELOG")):
        page.meta["search"] = {"boost": 0.4}  # Most readers search for a guide.
    return reindent_lists(markdown)


def on_page_content(html: str, page: Page, **_: object) -> str:
    if DIAGRAM_START not in html:
        return html
    html = html.replace(DIAGRAM_START, DIAGRAM_START + DIAGRAM_CONFIG)
    # The script has 3 MB, so only pages with a diagram load it.
    return f'{html}<script src="{get_relative_url("assets/mermaid/mermaid.js", page.url)}"></script>'


def on_post_page(html: str, page: Page, **_: object) -> None:
    for url in re.findall(r'<(?:\w[^>]* src|link[^>]* href)="((?:https?:)?//[^"]*)', html):
        log.warning("%s loads %s from another host; add the file to docs/ instead", page.file.src_uri, url)
