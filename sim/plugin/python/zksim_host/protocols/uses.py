"""Reads the user's source to learn whether the program could notice what a saved state leaves out.  In doubt, it could.

A set goes by the name of the attribute that holds it, directly or within other containers.
"""
from __future__ import annotations

import ast
import enum
import types
from typing import Any, Iterable

REFLECTION = {"vars", "__dict__", "__getstate__", "pickle", "asdict", "astuple", "eval", "exec"}
REMOVALS = {"discard", "remove", "difference_update", "intersection_update", "symmetric_difference_update"}
UNORDERED_METHODS = REMOVALS | {"add", "update", "clear", "issubset", "issuperset", "isdisjoint"}
UNORDERED_FUNCTIONS = {"len", "bool", "sorted", "min", "max", "any", "all"}
LOOKUPS = {"get", "setdefault"}
VALUES = (int, float, str, bytes, tuple, frozenset)


def is_value(value: object) -> bool:
    """Says whether saving loses its identity.  Python has only one of each small integer."""
    if type(value) is int:
        return not -5 <= value <= 256
    return type(value) in VALUES or isinstance(value, tuple)


def holder_of(node: ast.AST) -> str | None:
    while isinstance(node, ast.Subscript):
        node = node.value
    return node.attr if isinstance(node, ast.Attribute) else None


def ignores_order(node: ast.AST, parents: dict[ast.AST, ast.AST]) -> bool:
    parent = parents[node]
    if isinstance(parent, ast.AugAssign):
        return parent.target is node
    if isinstance(getattr(node, "ctx", None), (ast.Store, ast.Del)):
        return True
    if isinstance(parent, ast.Attribute):
        return parent.attr in UNORDERED_METHODS or parent.attr in LOOKUPS and ignores_order(parents[parent], parents)
    if isinstance(parent, ast.Call):
        return getattr(parent.func, "id", None) in UNORDERED_FUNCTIONS and len(parent.args) == 1 and all(word.arg != "key" for word in parent.keywords)
    if isinstance(parent, (ast.Subscript, ast.BoolOp, ast.BinOp)):
        return ignores_order(parent, parents)
    return isinstance(parent, (ast.Compare, ast.UnaryOp, ast.Expr)) or getattr(parent, "test", None) is node


def may_be_value(node: ast.AST, constants: dict[str, Any]) -> bool:
    def resolve(part: ast.AST) -> Any:
        if isinstance(part, ast.Attribute):
            owner = resolve(part.value)
            return getattr(owner, part.attr, "") if part.attr.isupper() or isinstance(owner, (enum.EnumMeta, types.ModuleType)) else ""
        return part.value if isinstance(part, ast.Constant) else constants.get(getattr(part, "id", ""), "")

    is_type = isinstance(node, ast.Call) and getattr(node.func, "id", None) == "type"
    return not is_type and getattr(node, "id", None) != "self" and is_value(resolve(node))


class Uses:
    def __init__(self, modules: Iterable[types.ModuleType]) -> None:
        self.lists_attributes = self.compares_identity = False
        self._ordered: set[str] = set()
        self._shrunk: set[str | None] = set()  # None: a variable, which may stand for any set
        for module in modules:
            self._read(module)

    def sees_order(self, holder: str | None) -> bool:
        return holder is None or self.lists_attributes or holder in self._ordered or "__" in holder  # Python renames a private attribute

    def removes_from(self, holder: str | None) -> bool:
        return bool(self._shrunk) and (holder is None or "__" in holder or not self._shrunk.isdisjoint((holder, None)))

    def _read(self, module: types.ModuleType) -> None:
        with open(str(module.__file__), "rb") as file:
            tree = ast.parse(file.read())
        parents = {child: parent for parent in ast.walk(tree) for child in ast.iter_child_nodes(parent)}
        assigned = {name for node in parents if isinstance(node, ast.Global) for name in node.names}
        constants = {name: value for name, value in vars(module).items() if name not in assigned}
        for node, parent in parents.items():
            self.lists_attributes |= getattr(node, "id", getattr(node, "attr", None)) in REFLECTION
            if isinstance(node, ast.Attribute):
                if not ignores_order(node, parents):
                    self._ordered.add(node.attr)
                if node.attr in REMOVALS or node.attr == "pop" and not getattr(parent, "args", None):
                    self._shrunk.add(holder_of(node.value))
            elif isinstance(node, ast.Constant) and isinstance(node.value, str) and getattr(getattr(parent, "func", None), "id", None) == "getattr":
                self._ordered.add(node.value)
            elif isinstance(node, ast.AugAssign) and isinstance(node.op, (ast.Sub, ast.BitXor)) and not isinstance(node.value, ast.Constant):
                self._shrunk.add(holder_of(node.target))
            elif isinstance(node, ast.Compare):
                for left, operator, right in zip((node.left, *node.comparators), node.ops, node.comparators):
                    if isinstance(operator, (ast.Is, ast.IsNot)) and may_be_value(left, constants) and may_be_value(right, constants):
                        self.compares_identity = True
