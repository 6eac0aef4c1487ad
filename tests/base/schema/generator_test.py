#!/usr/bin/env python3
"""Contracts that the generator must refuse, each with what it must say; and one that it must take.
What it makes of events must be given whole.

    generator_test.py CAPNPC_BV SOURCE_ROOT COMPILER...
"""
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HEAD = """@0xb1e7c0a1d5f0fe01;
using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
"""
PLAIN = '$Cxx.namespace("bv::trial::wire");\n'
AGGREGATE = PLAIN + """$Bv.aggregate(name = "trial", domain = "testing");
struct State ROUTE_OF_STATE { id @0 :Text; }
struct One { sku @0 :Text; many @1 :List(Text); }
struct Two {}
struct Command { union { one @0 :One ANNOTATION; two @1 :Two; } }
struct Happened {}
struct Ceased {}
struct Event { union { happened @0 :Happened; ceased @1 :Ceased; } }
"""


def aggregate(annotation="", state=""):
    return AGGREGATE.replace("ANNOTATION", annotation).replace("ROUTE_OF_STATE", state)


def retracted(rule):
    return aggregate().replace("Happened {}", f"Happened {{ id @0 :Text; name @1 :Text $Bv.personal; text @2 :Text $Bv.retractedBy({rule}); }}")


REFUSED = [
    ('$Cxx.namespace("bv::trial");\nstruct A {}', "must end with ::wire"),
    ("struct A {}", "lacks $Cxx.namespace"),
    (PLAIN + "struct A { x @0 :Text $Bv.min(1); }", "A.x: $min and $max apply only to integers"),
    (PLAIN + "struct A { x @0 :Float64 $Bv.max(1); }", "A.x: $min and $max apply only to integers"),
    (PLAIN + "struct A { x @0 :Int32 $Bv.maxLength(1); }", "A.x: $minLength and $maxLength apply only to"),
    (PLAIN + 'struct A { x @0 :Data $Bv.pattern("a"); }', "A.x: $pattern applies only to a Text"),
    (PLAIN + 'struct A { x @0 :Text $Bv.pattern("a("); }', "A.x: $pattern is not a valid regular expression"),
    (PLAIN + 'struct A { x @0 :Text $Bv.example("MUG-1"); }', "A.x: $example is not a JSON value"),
    (PLAIN + "struct A { x @0 :Int32 $Bv.instant; }", "an $instant must be an Int64"),
    (PLAIN + "struct A { x @0 :Int32 $Bv.optional; }", "write x :union { absent @N :Void; value @M :TYPE $Bv.optional; }"),
    (PLAIN + "struct A { x :union { value @0 :Int32 $Bv.optional; absent @1 :Void; } }", "except for an optional number"),
    (PLAIN + "struct A { x :union { absent @0 :Void; value @1 :Int32 = 5 $Bv.optional; } }", "without a default"),
    (PLAIN + "struct A { x :union { absent @0 :Void; value @1 :Text $Bv.optional; } }", "except for an optional number"),
    (PLAIN + "struct A { x :union { absent @0 :Void; value @1 :Bool $Bv.optional $Bv.min(1); } }", "A.x: $min and $max apply only"),
    (PLAIN + "struct A { x @0 :List(Text) $Bv.secret; }", "A.x: $secret applies only to a Text, a Data or a List(Data)"),
    (PLAIN + 'struct A { x @0 :Text $Bv.retractedBy(event = "ceased"); }', "A.x: $retractedBy must name a member of the Event"),
    (retracted('event = "gone"'), "Happened.text: $retractedBy must name a member of the Event"),
    (retracted('event = "ceased", key = "id"'), "the key of $retractedBy must be a Text of this struct and of the event"),
    (retracted('event = "happened", key = "name"'), "the key of $retractedBy must be a Text of this struct and of the event, and not $personal"),
    (retracted('event = "ceased", order = "id"'), "the order of $retractedBy must be a Text of this struct and of the event"),
    (retracted('event = "happened"').replace(":Happened;", ':Happened $Bv.replacedBy("ceased");'), "another must name its replacement"),
    (PLAIN + 'struct A { x @0 :Text $Bv.derivedFrom("y"); }', "A.x: $derivedFrom must name a Text of the same struct"),
    (aggregate('$Bv.derivedFrom("two")'), "Command.one: $retractedBy and $derivedFrom do not apply to the members of a union"),
    (PLAIN + "struct A $Bv.exportable {}", "$exportable applies only to an aggregate's State"),
    (PLAIN + "struct A { x @0 :Int32 $Bv.generated; }", "$generated applies only to a Text"),
    (PLAIN + "struct A { x @0 :Text $Bv.placed; }", "$placed requires $generated"),
    (PLAIN + "struct A { x @0 :Text $Bv.generated $Bv.placed $Bv.maxLength(39); }", "$placed requires a field that accepts 40 characters"),
    (PLAIN + 'struct A { x @0 :Text $Bv.generated $Bv.placed $Bv.pattern("[a-f0-9]+"); }', "$placed requires a field that accepts"),
    (PLAIN + "struct A { x @0 :Text $Bv.drawn; }", "$drawn requires $generated"),
    (aggregate("$Bv.mergeable $Bv.internal"), "Command.one: $mergeable cannot be combined with"),
    (aggregate().replace(":Ceased;", ":Ceased $Bv.deletes $Bv.mergeable;"), "Event.ceased: $mergeable cannot be combined with"),
    (aggregate().replace(":Ceased;", ":Ceased $Bv.notifies;"), "Event.ceased: $notifies needs a $mergeable event"),
    (aggregate("$Bv.deletes"), "Command.one: $replacedBy and $deletes apply only to the members of an aggregate's Event"),
    (aggregate().replace(":Ceased;", ':Ceased $Bv.replacedBy("happened");'), "Event.ceased: $replacedBy must name a later member"),
    (aggregate().replace(":Happened;", ':Happened $Bv.replacedBy("ceased") $Bv.deletes;'), "must both have $deletes, or neither"),
    (PLAIN + "struct A { x @0 :Int32 $Bv.tombstone; }", "$tombstone applies only to a Bool"),
    (PLAIN + 'struct A { x @0 :Int64 $Bv.withheld("a:read"); }', "$withheld applies only to a Bool or an $instant"),
    (PLAIN + 'struct A { x @0 :Bool $Bv.withheld(""); }', "$withheld must name a scope"),
    (PLAIN + 'struct A { x @0 :Int32 $Bv.refers("cart"); }', "$refers applies only to a Text"),
    (PLAIN + "struct A $Bv.forMembers { x @0 :Text; }", "$forMembers applies only to an aggregate's State"),
    (PLAIN + 'struct A { x @0 :Text $Bv.refers("cart") $Bv.forMembers; }', "$forMembers applies only to a $refers field of a query"),
    (PLAIN + "struct A { x @0 :Text $Bv.joins $Bv.leaves; }", "must not have both $joins and $leaves"),
    (PLAIN + "struct A { x @0 :Text $Bv.joins $Bv.personal; }", "apply only to a Text that is not $personal"),
    (PLAIN + "struct A { x @0 :Text $Bv.forAnyone; }", "$forAnyone applies only to a Bool"),
    (aggregate().replace("Ceased {}", "Ceased { x @0 :Text $Bv.leaves; }"), "of an event whose State has $forMembers"),
    (aggregate(state="$Bv.forMembers").replace("sku @0 :Text", "sku @0 :Text $Bv.joins"), "One.sku: $joins, $leaves and $forAnyone"),
    (PLAIN + "struct A { x @0 :Text $Bv.signal(5); }", "$signal applies only to the commands of an aggregate"),
    (aggregate("$Bv.signal(0)"), "a $signal must last 1 to 3600 seconds"),
    (aggregate("$Bv.signal(5) $Bv.internal"), "a $signal must not be $internal"),
    (PLAIN + 'struct A { x @0 :Text $Bv.method("Get"); }', "$method applies only to the commands of an aggregate"),
    (PLAIN + 'struct A $Bv.method("get it") { x @0 :Text; }', "a $method must be a capital letter"),
    (PLAIN + 'struct A { x @0 :List(Text) $Bv.key("a"); }', "$key applies only to a List of structs"),
    (PLAIN + 'struct B { n @0 :Int32; } struct A { x @0 :List(B) $Bv.key("n"); }', "must be a required Text field of the elements"),
    (PLAIN + 'struct A { x @0 :Text = "given"; }', "only numbers and enums can have defaults"),
    (PLAIN + 'struct A { x @0 :Float64 = nan; }', "a default must be finite"),
    (PLAIN + "struct A { x @0 :List(List(Text)); }", "lists of lists"),
    (PLAIN + "struct A { x @0 :AnyPointer; }", "plain values only"),
    (PLAIN + "struct A { g :group { x @0 :Text; } }", "groups are not supported"),
    (PLAIN + "struct A { x @0 :A; }", "recursive structs"),
    (PLAIN + "struct A { struct B {} b @0 :B; }", "declared at the top"),
    (PLAIN + "struct A { x @0 :Text; union { a @1 :Text; b @2 :Text; } }", "either consist of one unnamed union or have no union"),
    (PLAIN + "struct A { union { a @0 :Text; b @1 :Text; } }", "its own struct"),
    (PLAIN + "struct B {} struct A { union { a @0 :B; b @1 :B; } }", "its own struct"),
    (PLAIN + 'struct A $Bv.answers("B") $Bv.route(method = "GET", path = "/x") {}', "which the file does not declare"),
    (PLAIN + 'struct B {} struct A $Bv.answers("B") {}', "needs a $route"),
    (PLAIN + '$Bv.aggregate(name = "Big", domain = "x");', "of [a-z0-9_]"),
    (PLAIN + '$Bv.aggregate(name = "trial", domain = "x");', "must declare State, Command and Event"),
    (aggregate('$Bv.route(method = "FETCH", path = "/x/{id}")'), "Command.one: a route's method must be"),
    (aggregate('$Bv.route(method = "GET", path = "x/{id}")'), "must begin with a slash"),
    (aggregate('$Bv.route(method = "PUT", path = "/x")'), "has no {id}"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}", entity = principal)'), "the id comes from elsewhere"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}/{skv}")'), "names {skv}"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}/{many}")'), "names {many}"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}/a{sku}")'), "must cover a whole segment"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}", location = "/x/{skv}")'), "its location names {skv}"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}", success = 204)'), "200, 201 or 202"),
    (aggregate('$Bv.internal $Bv.route(method = "PUT", path = "/x/{id}")'), "an $internal command must not have a $route"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}", location = "/x/{id}", saga = "s-{skv}")'), "its saga's id names {skv}"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}", location = "/x/{id}", saga = "s-{id")'), "is not closed"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}", saga = "s-{id}")'), "with a location can name a saga"),
    (aggregate('$Bv.route(method = "PUT", path = "/x/{id}", prefix = "m-")'), "has a prefix but no generated id"),
    (aggregate("$Bv.internal $Bv.sender(saga)"), "it needs no $sender"),
    (aggregate("$Bv.timer"), "$timer requires $internal"),
    (PLAIN + "struct A { x @0 :Text $Bv.timer; }", "$timer applies only to the commands of an aggregate"),
    (PLAIN + "struct A { x @0 :Text $Bv.sender(saga); }", "$sender applies only to the commands of an aggregate"),
    (PLAIN + "struct A { x @0 :Int32 $Bv.entityId; }", "$entityId applies only to a Text"),
    (PLAIN + 'struct A { x @0 :Text $Bv.ifAbsent("all"); }', "$ifAbsent requires $optional"),
    (PLAIN + 'struct A $Bv.mediaTypes(["image/png"]) {}', "$mediaTypes requires $file"),
    (aggregate(state='$Bv.route(method = "GET", path = "/x/{id}/{sku}")'), "names {sku}"),
    (PLAIN + "struct A { x @0 :Text $Bv.owner; }", "$owner and $ownerOf apply only to a Text of an aggregate's State"),
    (PLAIN + 'struct A { x @0 :Text $Bv.scope("a"); }', "$scope applies only to the commands of an aggregate"),
    (aggregate('$Bv.scope("trial:write:any")'), "must not end with :any"),
    (aggregate('$Bv.scope("*")'), "one word without *"),
    (aggregate('$Bv.rejects([(code = "Full", why = "It is.")])'), "'Full' does not"),
    (aggregate('$Bv.rejects([(code = "full")])'), "needs a description in `why`"),
    (aggregate('$Bv.rejects([(code = "full", why = "It is."), (code = "full", why = "Very.")])'), "the rejection full twice"),
    (aggregate(state='$Bv.rejects([])'), "$rejects applies only to a command or a query"),
]
ACCEPTED = aggregate('$Bv.route(method = "PUT", path = "/x/{id}/{sku}", location = "/x/{id}")',
                     '$Bv.route(method = "GET", path = "/x/{id}")')

EVENTFUL = aggregate('$Bv.rejects([(code = "full", why = "It is.")])').replace("struct Happened {}", """struct Happened {
  sku @0 :Text; many @1 :UInt32; at @2 :Int64 $Bv.instant; since @3 :Int64 = 5 $Bv.instant; note @4 :Text $Bv.optional; }
struct Counted { sku @0 :Text; many @1 :UInt32; }""").replace("ceased @1 :Ceased;", "ceased @1 :Ceased; counted @2 :Counted;")
# The compiler must complain of the lines that say so, and of no other.
EVENTS_MADE = """#include "trial.hpp"
using namespace bv::trial;
const bv::timestamp now{7};
const happened whole{"MUG", 2, now, now, "broken"}, without_note{"MUG", 2, now};
const happened named{.sku = "MUG", .many = 2, .at = now}, empty{};
const happened never_filled_in;  // refused
const event in_place{std::in_place_type<happened>, "MUG", 2u, now};
const auto& [sku, many, at, since, note] = whole;
const one brief_command{"MUG"}, named_command{.sku = "MUG"};
const happened cut{"MUG", 2};  // refused
const event cut_within{happened{"MUG"}};  // refused
const happened named_cut{.sku = "MUG", .many = 2};  // refused
const auto declared = rejected("full", "it is");
const auto undeclared = rejected("empty", "it is");  // refused
const counted without_number{"MUG"};  // refused
constexpr auto defined = [] { happened made{}; return made.many + made.at.ns + made.since.ns; }();
static_assert(defined == 5);
"""
# One that is declared and not filled in, where something else has lain on the stack.
EVENT_DECLARED = """#include "trial.hpp"
using namespace bv::trial;
[[gnu::noipa]] void soil() { volatile char stack[4096]; for (auto& one : stack) one = 0x55; }
[[gnu::noipa]] long sum_of(const happened& made) { return made.many + made.at.ns + made.since.ns; }
[[gnu::noipa]] long declared() { happened made; made.sku = "MUG"; return sum_of(made); }
int main() { soil(); return declared() == 5 ? 0 : 1; }
"""


def declared_is_defined(compiler: list[str], root: str, folder: Path) -> bool:
    (folder / "declared.cpp").write_text(EVENT_DECLARED)
    for level in ("-O0", "-O2"):
        subprocess.run([*compiler, "-std=c++20", level, f"-I{root}", f"-I{folder}", "declared.cpp", "-o", "declared"], cwd=folder, check=True, timeout=120)
        if subprocess.run([folder / "declared"], timeout=60).returncode:
            return False
    return True


def lines_refused(compiler, root, folder):
    """Of EVENTS_MADE, from 1."""
    (folder / "made.cpp").write_text(EVENTS_MADE)
    run = subprocess.run([*compiler, "-std=c++20", "-Werror", "-fsyntax-only", f"-I{root}", f"-I{folder}", "made.cpp"],
                         cwd=folder, capture_output=True, text=True, timeout=120)
    return sorted({int(line) for line in re.findall(r"^made\.cpp:(\d+):\d+: +(?:error|in .constexpr. expansion)", run.stderr, re.M)}), run.stderr


def compile_contract(text, plugin, root, folder):
    path = folder / "trial.capnp"
    path.write_text(HEAD + text)
    return subprocess.run(["capnp", "compile", "-I", root, f"--src-prefix={folder}", f"-o{plugin}:{folder}", str(path)],
                          capture_output=True, text=True, timeout=60)


def main():
    plugin, root = sys.argv[1], sys.argv[2]
    failures = 0
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for text, expected in REFUSED:
            run = compile_contract(text, plugin, root, folder)
            if run.returncode == 0 or expected not in run.stderr:
                failures += 1
                print(f"expected '{expected}' of\n{text}\ngot {run.returncode}: {run.stderr}")
        run = compile_contract(ACCEPTED, plugin, root, folder)
        quiet = "has_timer" not in (folder / "trial.hpp").read_text()
        timed = compile_contract(aggregate("$Bv.internal $Bv.timer"), plugin, root, folder)
        if timed.returncode != 0 or not quiet or "has_timer = true" not in (folder / "trial.hpp").read_text():
            failures += 1
            print(f"a contract says that it has a timer if it has one: {timed.stderr}")
        made = sorted(p.name for p in folder.iterdir() if p.suffix in (".hpp", ".cpp"))
        if run.returncode != 0 or made != ["trial.cpp", "trial.hpp", "trial.wire.hpp"]:
            failures += 1
            print(f"a sound contract was refused: {run.stderr} {made}")
        eventful = compile_contract(EVENTFUL, plugin, root, folder)
        refused, said = lines_refused(sys.argv[3:], root, folder)
        incomplete = [i for i, line in enumerate(EVENTS_MADE.splitlines(), 1) if line.endswith("// refused")]
        if eventful.returncode != 0 or refused != incomplete:
            failures += 1
            print(f"lines {incomplete} make incomplete events or undeclared rejections, refused are {refused}: {eventful.stderr}{said}")
        if not declared_is_defined(sys.argv[3:], root, folder):
            failures += 1
            print("a number of an event that was only declared is left to chance")
    print(f"{len(REFUSED)} contracts refused as they must be" if not failures else f"{failures} failures")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
