"""Refuses code that the user meant zksim to call, but that nothing would ever call.  Without this, a run would pass because nothing happened."""
from __future__ import annotations

import opcode
import re
import types
from typing import Any, Iterable, NoReturn

import zksim
from zksim_host.protocols.globals import codes_in, names_after

IS_FUNCTION, TAKES_ANY_NUMBER = 0x01, 0x04  # flags of code
PARAMETERS = {"on_": "self, sender, message", "timer_": "self"}
HOOKS = {"__init__": "self", "start": "self", "stored": "self, file, ok", "after_step": "self", "any_message": "self, sender, message",
         "any_timer": "self, timer", "any_request": "self, request, operation, *words"}


def refuse(function: Any, text: str) -> NoReturn:
    raise SyntaxError(text, (function.__code__.co_filename, function.__code__.co_firstlineno, 0, ""))


def takes(function: Any, count: int) -> bool:
    code = function.__code__
    return code.co_argcount - len(function.__defaults__ or ()) <= count and (count <= code.co_argcount or bool(code.co_flags & TAKES_ANY_NUMBER))


def is_used(name: str, files: list[types.CodeType]) -> bool:
    """Says whether the files may call it themselves.  A text such as "on_%s" counts, since getattr() may get it."""
    for code in [*files, *(code for file in files for code in codes_in(file))]:
        if name in (code.co_names if code.co_flags & IS_FUNCTION else names_after(code, {opcode.opmap["LOAD_NAME"]})):
            return True
        defined = [getattr(constant, "co_name", None) for constant in code.co_consts]  # before Python 3.11, these names are constants too
        for text in code.co_consts:
            if isinstance(text, str) and text not in defined and (text == name or name.startswith(tuple(re.findall(r"^(\w+_)(?:$|[%{])", text)))):
                return True
    return False


def resembles(name: str, hook: str) -> bool:
    """Apart from case and underscores, the name may have a prefix, lack a letter, or have its letters in another order."""
    name, hook = re.sub("^(on|handle)|_", "", name.lower()), hook.replace("_", "")
    return sorted(name) == sorted(hook) or any(name == hook[:index] + hook[index + 1:] for index in range(len(hook)))


def remedy_for(kind: type, name: str, method: Any) -> str:
    prefix = next((prefix for prefix in PARAMETERS if name.startswith(prefix)), "")
    # A message may be called `stored`, so only the last parameter tells its handler from the hook.
    if prefix and takes(method, PARAMETERS[prefix].count(",") + 1) and (name, *method.__code__.co_varnames[2:3]) != ("on_stored", "ok"):
        return ""
    for hook, parameters in HOOKS.items():
        if getattr(kind, hook) is getattr(zksim.Node, hook) and takes(method, parameters.count(",") + 1) and resembles(name, hook):
            return "%s(%s)" % (hook, parameters)
    return "%s(%s)" % (name, PARAMETERS[prefix]) if prefix and not takes(method, PARAMETERS[prefix].count(",") + 1) else ""


def check(roles: Iterable[type], main: types.ModuleType, invariants: list[Any], files: list[types.CodeType]) -> None:
    for kind in roles:
        for name in dir(kind):
            method = getattr(kind, name, None)
            if isinstance(method, types.FunctionType) and name not in HOOKS:
                remedy = remedy_for(kind, name, method)
                if remedy and not is_used(name, files):
                    refuse(method, "nothing can call %s() as it is written; zksim would call %s" % (name, remedy))
    plain = vars(main).get("invariant")
    if isinstance(plain, types.FunctionType) and not invariants and plain.__module__ != "zksim" and not is_used("invariant", files):
        refuse(plain, "nothing calls invariant(); write @zksim.invariant above it")
