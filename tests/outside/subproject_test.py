"""A project where nothing is installed: the platform comes from a git repository. All of it takes minutes to build, so that is left to
`tools/test --group tutorials`; without BV_LONG only the project's own files are compiled."""
import os
import unittest

from author import AuthorTest
from bv_node import ROOT, binary

IMPORT_OF_0_2_0 = 'using Person = import "/protocols/schema/identity/person.capnp";\nstruct Member { status @0 :Person.Status; }\n'
IMPORT_OF_0_3_0 = 'struct Mail { topic @0 :import "/actors/domains/notifications/contracts/letter_parts.capnp".Topic; }\n'


class subproject_test(AuthorTest):
    def test_the_platform_is_built_as_a_part_of_the_project(self) -> None:
        type(self).environment = {**os.environ, "CXX_LD": "mold"}
        self.typed(f"git init -q -b main platform && git -C {ROOT} ls-files -z -c -o --exclude-standard | tar -C {ROOT} --null -T - -c | tar -C platform -x")
        self.typed("git add -A && git -c user.name=test -c user.email=test@example.org commit -q -m platform", "platform")
        self.typed(f"{binary()} new shop --git platform")
        contract = self.folder / "shop/contracts/card.capnp"
        generated = contract.read_text()
        contract.write_text(generated + IMPORT_OF_0_2_0 + IMPORT_OF_0_3_0)
        self.assertRegex(self.typed("meson setup build --force-fallback-for bitvelocity -Doptimization=1", "shop"), r"bitvelocity\s*: YES")
        planned = self.typed("ninja -C build -n", "shop")
        self.assertIn("libbitvelocity.so", planned)
        self.assertNotRegex(planned, r"commerce|payments|bitvelocity/tests/")
        self.typed("ninja -C build libparts.a", "shop")
        if os.environ.get("BV_LONG"):
            self.typed("ninja -C build", "shop")
            contract.write_text(generated)  # `bv contracts compare` does not resolve imports of the platform's domains
            self.assertIn("100 seeds, 100 runs, 0 unexpected", self.typed("meson test -C build -v", "shop"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
