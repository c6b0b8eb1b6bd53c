"""Prints the public API of the installed mq_client as one fact per line, so that a compatible change only adds lines.

It reads the source, because instance attributes and the annotations for type checkers do not exist at run time.
"""

import ast
import inspect
from collections.abc import Iterator
from pathlib import Path

import mq_client

MODULES = {
    f"mq_client.{path.stem}": ast.parse(path.read_bytes()) for path in Path(mq_client.__file__).parent.glob("*.py")
}
ALIASES = {
    ast.unparse(node.targets[0]): node.value
    for module in MODULES.values()
    for node in module.body
    if isinstance(node, ast.Assign) and isinstance(node.value, (ast.BinOp, ast.Subscript))
}


def is_public(name: str) -> bool:
    return not name.startswith("_") or name.endswith("__")


def accepted(node: ast.expr | None) -> list[str]:
    """Splits the type of an input into its alternatives, to which a later version may add."""
    match node:
        case ast.Name(id=name) if name in ALIASES:
            return accepted(ALIASES[name])
        case ast.BinOp(left=left, right=right):
            return accepted(left) + accepted(right)
        case ast.Subscript(value=ast.Name(id="Literal" | "Union"), slice=ast.Tuple(elts=choices)):
            return [each for choice in choices for each in accepted(choice)]
    return [ast.unparse(node)] if node else []


def signature(function: ast.FunctionDef | ast.AsyncFunctionDef) -> Iterator[str]:
    arguments = function.args
    positional = arguments.posonlyargs + arguments.args
    defaults: dict[ast.arg, ast.expr | None] = dict(zip(arguments.kwonlyargs, arguments.kw_defaults))
    defaults.update(zip(reversed(positional), reversed(arguments.defaults)))
    named = positional + arguments.kwonlyargs
    kind = "async def" if isinstance(function, ast.AsyncFunctionDef) else "def"
    yield " ".join(["is", *map(ast.unparse, function.decorator_list), kind])
    yield f"requires ({', '.join(each.arg for each in named if not defaults.get(each))})"
    yield from (f"parameter {index} is {each.arg}" for index, each in enumerate(positional) if each.arg != "self")
    yield from (f"{each.arg} defaults to {ast.unparse(value)}" for each, value in defaults.items() if value)
    for each in filter(None, [*named, arguments.vararg, arguments.kwarg]):
        yield from (f"{each.arg} accepts {choice}" for choice in accepted(each.annotation))
    if function.returns:
        yield f"returns {ast.unparse(function.returns)}"


def members(definition: ast.ClassDef, is_input: bool) -> Iterator[tuple[str, str]]:
    for node in definition.body:
        match node:
            case ast.FunctionDef(name=name, decorator_list=[ast.Attribute(attr="setter")]):
                yield name, "is an attribute"
            case ast.FunctionDef() | ast.AsyncFunctionDef():
                # Only the library can call a constructor that takes its internal types.
                if node.name != "__init__" or definition.name.endswith(("Client", "Error", "Retry")):
                    yield from ((node.name, fact) for fact in signature(node))
            case ast.AnnAssign(target=ast.Name(id=name), annotation=annotation) if is_input:
                yield from ((name, f"accepts {choice}") for choice in accepted(annotation))
            case ast.AnnAssign(target=ast.Name(id=name), annotation=annotation):
                yield name, f"has type {ast.unparse(annotation)}"
            case ast.Assign(targets=[ast.Name(id=name)]):
                yield name, "is an attribute"
    for inner in ast.walk(definition):
        match inner:
            case ast.Attribute(value=ast.Name(id="self"), attr=name, ctx=ast.Store()):
                yield name, "is an attribute"
            case ast.AnnAssign(target=ast.Attribute(value=ast.Name(id="self"), attr=name), annotation=annotation):
                yield name, f"has type {ast.unparse(annotation)}"


def facts(exported: type) -> Iterator[str]:
    yield from (f"extends {base.__name__}" for base in exported.__mro__[1:-1] if is_public(base.__name__))
    yield from (f"field {index} is {name}" for index, name in enumerate(getattr(exported, "__match_args__", ())))
    required = getattr(exported, "__required_keys__", None)
    if required is not None:
        yield f"requires ({', '.join(sorted(required))})"
    for base in exported.__mro__:
        for node in MODULES[base.__module__].body if base.__module__ in MODULES else []:
            if isinstance(node, ast.ClassDef) and node.name == base.__name__:
                is_input = required is not None or hasattr(base, "__dataclass_fields__")
                yield from (f"{name} {fact}" for name, fact in members(node, is_input) if is_public(name))


for export in sorted(mq_client.__all__):
    print(export)
    if inspect.isclass(found := getattr(mq_client, export)):
        for line in sorted(set(facts(found))):
            print("   ", line)
