"""The rules of tools/tidy that keep domains, protocols and the simulator apart."""
import unittest

from small_tree import small_tree


class tidy_layout_test(small_tree):
    def test_a_domain_includes_simulation_code_only_in_its_sim_folder(self):
        self.write("actors/meson.build", "configure_file(output: domain + '_simulation.hpp')\n")
        self.header("sim/plan/plan.hpp")
        self.header("actors/shop/commerce/sim/people.hpp", '"sim/plan/plan.hpp"')
        self.assert_clean()
        for target in ("sim/plan/plan.hpp", "actors/shop/commerce/sim/people.hpp", "actors/commerce_simulation.hpp"):
            self.header("actors/shop/commerce/sagas/checkout.hpp", f'"{target}"')
            self.assert_found("actors/shop/commerce/sagas/checkout.hpp:2", "simulation", target)

    def test_an_example_domain_includes_only_public_headers_its_own_files_and_contracts(self) -> None:
        allowed = ["actors/chat/views/keys.hpp", "protocols/identity/contracts/person.hpp", "base/schema/common.hpp"]
        inner = ["base/result.hpp", "protocols/identity/rules/person.hpp"]
        for name in allowed + inner:
            self.header(name)
        self.header("actors/chat/views/messages.hpp", "<bitvelocity/view.hpp>", "<vector>", *(f'"{name}"' for name in allowed))
        self.header("actors/chat/sim/people.hpp", '"base/result.hpp"')
        self.assert_clean()
        for target in ("<fmt/core.h>", "<bitvelocity/base/result.hpp>", *(f'"{name}"' for name in inner)):
            self.header("actors/chat/views/messages.hpp", target)
            self.assert_found("actors/chat/views/messages.hpp:2", "public", target[1:-1])

    def test_a_protocol_does_not_include_the_simulator(self):
        self.header("sim/plan/plan.hpp")
        self.header("protocols/http/server.hpp", '"sim/plan/plan.hpp"')
        self.assert_found("protocols/http/server.hpp:2", "layers", "without the simulator")

    def test_a_protocol_does_not_include_the_contract_of_a_business_domain(self):
        self.header("actors/shop/commerce/contracts/cart.hpp")
        self.header("protocols/http/server.hpp", '"actors/shop/commerce/contracts/cart.hpp"')
        self.assert_found("protocols/http/server.hpp:2", "domains", "commerce")

    def test_an_installed_header_includes_only_installed_headers(self):
        self.header("base/bytes.hpp")
        self.header("base/time.hpp", '"base/bytes.hpp"')
        self.write("include/bitvelocity/meson.build", "inner = {\n  'base': ['bytes.hpp', 'time.hpp'],\n}\n")
        self.assert_clean()
        self.write("include/bitvelocity/meson.build", "inner = {\n  'base': ['time.hpp'],\n}\n")
        self.assert_found("base/time.hpp:2", "installed", "base/bytes.hpp")

    def test_a_node_test_that_no_build_file_names_is_reported(self):
        self.write("tests/web/meson.build", "foreach name : ['shop']\n  test(name, files(name + '_test.ts'))\nendforeach\n")
        self.write("tests/web/shop_test.ts", "export {};\n")
        self.assert_clean()
        self.write("tests/web/forgotten_test.ts", "export {};\n")
        self.assert_found("tests/web/forgotten_test.ts:1", "built", "tests/web/meson.build")


if __name__ == "__main__":
    unittest.main()
