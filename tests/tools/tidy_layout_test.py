"""The rules of tools/tidy that keep the top-level folders, applications, domains, protocols and the simulator apart."""
import unittest

from small_tree import small_tree


class tidy_layout_test(small_tree):
    def test_a_top_level_folder_includes_only_lower_ones(self) -> None:
        folders = ["base", "storage", "runtime", "sagas", "sim", "protocols", "include", "actors", "tools", "tests"]
        for lower, higher in zip(folders, folders[1:]):
            self.header(f"{lower}/target.hpp")
            self.header(f"{higher}/down.hpp", f'"{lower}/target.hpp"')
        self.write("include/bitvelocity/meson.build", "inner = {\n  'protocols': ['target.hpp'],\n}\n")
        self.assert_clean()
        for lower, higher in zip(folders, folders[1:]):
            self.header(f"{lower}/up.hpp", f'"{higher}/down.hpp"')
            self.assert_found(f"{lower}/up.hpp:2", "upward", f"{higher}/down.hpp")

    def test_a_test_may_include_upward(self) -> None:
        self.header("actors/chat/chat.hpp")
        self.header("protocols/mqtt/domain/tests/world.hpp", '"actors/chat/chat.hpp"', "<bitvelocity/testing.hpp>")
        self.assert_clean()

    def test_below_include_only_its_implementation_includes_a_public_header(self) -> None:
        self.header("sim/plan/public_playbook.hpp", "<bitvelocity/invariant.hpp>")
        self.assert_clean()
        for name in ("sim/plan/public_playbook.hpp", "protocols/http/server.hpp"):
            self.header(name, "<bitvelocity/view.hpp>")
            self.assert_found(f"{name}:2", "upward", "include/bitvelocity/view.hpp")

    def test_a_contract_does_not_import_upward(self) -> None:
        self.write("base/schema/common.capnp", 'using Bv = import "/protocols/schema/bv.capnp";  # import "/actors/a.capnp"\n')
        self.assert_clean()
        for start in ("/", "../../"):
            self.write("base/schema/common.capnp", f'using Room = import "{start}actors/chat/contracts/room.capnp";\n')
            self.assert_found("base/schema/common.capnp:1", "upward", "actors/chat/contracts/room.capnp")

    def test_an_application_uses_only_those_that_it_declares(self) -> None:
        headers = ["actors/shop/commerce/cart.hpp", "actors/commerce_aggregates.hpp", "actors/shared/risk/risk.hpp"]
        for name in headers:
            self.header(name)
        self.header("actors/cinema/cinema.hpp", *(f'"{name}"' for name in headers))
        self.write("actors/meson.build", "applications = {\n  'cinema': ['shop'],\n}\n")
        self.assert_clean()
        self.write("actors/meson.build", "applications = {\n  'cinema': [],\n  'feed': ['shop'],\n}\n")
        for line, name in enumerate(headers, 2):
            self.assert_found(f"actors/cinema/cinema.hpp:{line}", "apps", name, "declare it for cinema")
        self.write("actors/cinema/seat.capnp", 'using Cart = import "/actors/shop/commerce/cart.capnp";\n')
        self.assert_found("actors/cinema/seat.capnp:1", "apps", "shop")

    def test_code_that_every_program_has_uses_no_application(self) -> None:
        self.header("actors/wallet/account.hpp")
        for name in ("actors/app.hpp", "actors/shared/stripe/api.hpp"):
            self.header(name, '"actors/wallet/account.hpp"')
            self.assert_found(f"{name}:2", "apps", "every program")

    def test_an_application_that_is_not_listed_is_reported(self) -> None:
        self.write("actors/cinema/app.cpp", "")
        self.write("tests/e2e/apps_test.py", "# covers: actors/*/app.cpp\n")
        self.write("actors/meson.build", "applications = {'cinema': []}\n")
        self.assert_clean()
        self.write("actors/meson.build", "applications = {}\n")
        self.assert_found("actors/cinema/app.cpp:1", "built", "actors/meson.build")

    def test_an_adapter_uses_protocols_and_its_domain_but_not_the_simulator(self) -> None:
        for name in ("protocols/http/server.hpp", "actors/cinema/seat.hpp", "sim/plan/plan.hpp"):
            self.header(name)
        self.header("actors/cinema/adapters/gate.hpp", '"protocols/http/server.hpp"', '"actors/cinema/seat.hpp"', "<boost/asio.hpp>")
        self.assert_clean()
        self.header("actors/cinema/adapters/gate.hpp", '"sim/plan/plan.hpp"')
        self.assert_found("actors/cinema/adapters/gate.hpp:2", "layers", "without the simulator")

    def test_a_domain_does_not_include_an_adapter(self) -> None:
        self.header("actors/cinema/adapters/gate.hpp")
        self.header("actors/cinema/seat.hpp", '"actors/cinema/adapters/gate.hpp"')
        self.assert_found("actors/cinema/seat.hpp:2", "layers", "above")

    def test_handlers_are_pure_wherever_their_domain_is(self) -> None:
        for folder in ("actors/wallet", "actors/devices/telemetry", "actors/shared/risk", "protocols/identity", "protocols/mqtt/domain"):
            self.header(f"{folder}/rules/handler.hpp", "<thread>")
            self.assert_found(f"{folder}/rules/handler.hpp:2", "purity", "<thread>")

    def test_the_sagas_of_two_domains_do_not_use_each_others_domain(self) -> None:
        for domain, other in (("closing", "commerce"), ("commerce", "closing")):
            self.header(f"actors/shop/{other}/state.hpp")
            self.header(f"actors/shop/{domain}/sagas/run.hpp", f'"actors/shop/{other}/state.hpp"')
        self.assert_found("actors/shop/closing/sagas/run.hpp:2", "cycles", "domains/commerce")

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
