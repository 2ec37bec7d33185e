"""Finds the conditions and comparisons of a C file with clang, and wraps them in switch.h's macros.

A condition is the test of an if, a loop or ?:, an operand of &&, || or !, or any comparison. One
that is made of others with &&, || or ! is mutated through its parts. Each has two mutants, always
true and always false; it is still evaluated, so its side effects stay. A comparison with <, <=, >
or >= has a third, with the boundary moved. Assertions are not mutated.
"""
import collections
import json
import subprocess

BOUNDARY = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
COMPARISONS = {"==", "!=", *BOUNDARY}
LOGICAL = {"&&", "||", "!"}
TEST_AT = {"IfStmt": 0, "WhileStmt": 0, "DoStmt": 1, "ForStmt": 2, "ConditionalOperator": 0}

# `key` has no line number, so it survives edits elsewhere in the file.
Mutant = collections.namedtuple("Mutant", "number file line key")


def span(node, source):
    """The offsets of a node's text. A macro call at its end is included whole."""
    begin, end = (node["range"][side] for side in ("begin", "end"))
    last = end.get("expansionLoc", end)
    stop = last["offset"] + last["tokLen"]
    if "expansionLoc" in end and source[stop] == "(":
        depth, stop = 1, stop + 1
        while depth > 0:
            depth += {"(": 1, ")": -1}.get(source[stop], 0)
            stop += 1
    return begin.get("expansionLoc", begin)["offset"], stop


def inside_macro(node):
    begin, end = (node["range"][side].get("expansionLoc") for side in ("begin", "end"))
    return begin is not None and end is not None and begin["offset"] == end["offset"]


def conditions(node, is_test=False):
    """Yields the simple conditions under a node, outer ones first."""
    if "range" not in node or inside_macro(node):
        return
    operator = node.get("opcode")
    transparent = node["kind"] in ("ParenExpr", "ImplicitCastExpr")
    if operator in COMPARISONS or (is_test and not transparent and operator not in LOGICAL):
        yield node
    for i, child in enumerate(node.get("inner", [])):
        tested = operator in LOGICAL or TEST_AT.get(node["kind"]) == i or (transparent and is_test)
        yield from conditions(child, tested)


def functions(path):
    dump = subprocess.run(["clang-22", "-std=c23", "-I.", "-w", "-fsyntax-only", "-Xclang",
                           "-ast-dump=json", path], check=True, stdout=subprocess.PIPE).stdout
    for node in json.loads(dump)["inner"]:
        place = node["loc"].get("expansionLoc", node["loc"])
        if node["kind"] == "FunctionDecl" and "includedFrom" not in place:
            yield node


def instrument(path, first):
    """Returns the instrumented text and its mutants, numbered from `first`."""
    with open(path, encoding="latin-1") as file:  # clang's offsets count bytes
        source = file.read()
    mutants = []
    before, after = collections.defaultdict(str), collections.defaultdict(str)
    for function in functions(path):
        seen = collections.Counter()
        for node in conditions(function):
            begin, end = span(node, source)
            text = " ".join(source[begin:end].split())
            seen[text] += 1
            if seen[text] > 1:
                text += f" ({seen[text]})"
            number = first + len(mutants)
            changes = ["true", "false"]
            before[begin] += f"MUTANT_FORCE({number}, ("
            after[end] = "))" + after[end]
            if node.get("opcode") in BOUNDARY:
                changes.append(BOUNDARY[node["opcode"]])
                left_end, right_begin = span(node["inner"][0], source)[1], span(node["inner"][1], source)[0]
                before[begin] += f"MUTANT_BOUNDARY({number + 2}, ("
                after[left_end] = "),"
                before[right_begin] = ", ("
                after[end] = "))" + after[end]
            line = source.count("\n", 0, begin) + 1
            for i, change in enumerate(changes):
                mutants.append(Mutant(number + i, path, line, f"{function['name']}: {text} => {change}"))
    body = "".join(after.get(i, "") + before.get(i, "") + char for i, char in enumerate(source))
    return f'#include "tests/mutation/switch.h"\n#line 1 "{path}"\n{body}', mutants
