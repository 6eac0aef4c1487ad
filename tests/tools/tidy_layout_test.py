"""The rules of tools/tidy that keep the top-level folders, applications, domains, protocols and the simulator apart."""
import unittest
from unittest import mock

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
        for name in ("include/bitvelocity/adapter/http.hpp", "actors/cinema/seat.hpp", "sim/plan/plan.hpp"):
            self.header(name)
        self.header("actors/cinema/adapters/gate.hpp", "<bitvelocity/adapter/http.hpp>", '"actors/cinema/seat.hpp"', "<boost/asio.hpp>")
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

    def test_a_domain_includes_simulation_code_only_in_its_sim_folder(self) -> None:
        self.write("actors/meson.build", "configure_file(output: domain + '_simulation.hpp')\n")
        self.header("sim/plan/plan.hpp")
        self.header("include/bitvelocity/simulation/playbook.hpp")
        self.header("actors/shop/commerce/sim/people.hpp", "<bitvelocity/simulation/playbook.hpp>")
        self.assert_clean()
        for target in ("sim/plan/plan.hpp", "actors/shop/commerce/sim/people.hpp", "actors/commerce_simulation.hpp"):
            self.header("actors/shop/commerce/sagas/checkout.hpp", f'"{target}"')
            self.assert_found("actors/shop/commerce/sagas/checkout.hpp:2", "simulation", target)

    def test_an_application_includes_only_public_headers_and_contracts_of_the_platform(self) -> None:
        inner = ["base/result.hpp", "protocols/identity/rules/person.hpp", "protocols/identity/contracts/not_generated.hpp"]
        for name in ("actors/chat/views/keys.hpp", "include/bitvelocity/view.hpp", *inner):
            self.header(name)
        self.write("protocols/identity/contracts/person.capnp", "")
        self.header("actors/chat/views/messages.hpp", "<bitvelocity/view.hpp>", "<vector>", "<fmt/core.h>",
                    '"actors/chat/views/keys.hpp"', '"protocols/identity/contracts/person.hpp"')
        for folder in ("chat", "shop", "shared/stripe"):
            self.header(f"actors/{folder}/tests/world.hpp", '"base/result.hpp"')
        self.assert_clean()
        for folder in ("chat/views", "chat/sim", "shop/cli", "shared/stripe"):
            for target in ("<base/result.hpp>", "<bitvelocity/base/result.hpp>", *(f'"{name}"' for name in inner)):
                self.header(f"actors/{folder}/part.hpp", target)
                self.assert_found(f"actors/{folder}/part.hpp:2", "public", target[1:-1])

    def test_a_public_header_counts_as_the_layer_that_it_exposes(self) -> None:
        for folder, header, rule in (("sagas", "adapter/http", "layers"), ("sagas", "app", "layers"), ("sim", "command", "layers"),
                                     ("sagas", "simulation/playbook", "simulation"), ("cli", "simulation/playbook", "layers"),
                                     ("rules", "adapter/log", "purity"), ("views", "simulation/playbook", "purity")):
            self.header(f"actors/cinema/{folder}/part.hpp", f"<bitvelocity/{header}.hpp>")
            self.assert_found(f"actors/cinema/{folder}/part.hpp:2", rule, header)

    def test_only_public_headers_for_adapters_and_simulations_include_those_layers(self) -> None:
        for header, target in (("adapter/http", "protocols/http/server"), ("app", "protocols/edge/protocol"), ("simulation/plan", "sim/plan/plan")):
            self.header(f"include/bitvelocity/{header}.hpp", f'"{target}.hpp"')
            self.header("include/bitvelocity/money.hpp")
            self.assertEqual(self.run_tidy("--rule", "layers")[0], 0)
            for include in (f'"{target}.hpp"', f"<bitvelocity/{header}.hpp>"):
                self.header("include/bitvelocity/money.hpp", include)
                self.assert_found("include/bitvelocity/money.hpp:2", "layers", "above")

    def test_purity_follows_the_includes_of_public_headers(self) -> None:
        self.header("include/bitvelocity/saga.hpp", '"sagas/engine/dsl.hpp"')
        self.header("include/bitvelocity/workflow.hpp", "<bitvelocity/saga.hpp>")
        self.header("actors/cinema/rules/seat.hpp", "<bitvelocity/workflow.hpp>")
        self.assert_found("actors/cinema/rules/seat.hpp:2", "purity", "workflow.hpp")

    def write_cinema(self) -> None:
        self.write("actors/cinema/app.cpp", 'domain("bv_films").view(view("free_seats")).saga(saga<input>("book-seat"));')
        self.write("actors/cinema/tests/e2e/cinema_test.py", "# covers: actors/cinema/app.cpp\n")
        self.write("actors/cinema/web/kiosk/main.tsx", "")
        self.write("actors/cinema/contracts/seat.capnp", """
            $Bv.aggregate(name = "seat");
            $Bv.route(method = "GET", path = "/api/seats/{id}") $Bv.scope("seat:read") $Bv.scope("person:read:any")
            """)

    def test_a_string_below_actors_does_not_name_an_application(self) -> None:
        self.write_cinema()
        for text in ("cinema", "bv_films:", "free_seats", "book-seat", "/kiosk/1", "seat", "such as seat/1", "seat.booked",
                     "GET /api/seats/1", "seat:read:any"):
            for name, line in (("runtime/a.hpp", f'"{text}"'), ("sim/a.hpp", f'R"({{"a": "{text}"}})"'),
                               ("base/a.capnp", f'$Bv.doc("{text}")'), ("protocols/web/console/a.tsx", f"`{text}`")):
                self.write(name, f"\n{line}\n")
                self.assert_found(f"{name}:2", "names", "actors/cinema/")

    def test_comments_tests_tools_and_ordinary_words_may_equal_a_name(self) -> None:
        self.write_cinema()
        self.write("protocols/identity/contracts/person.capnp", '$Bv.scope("person:read")  # "seat"\n')
        self.write("runtime/a.hpp", '#pragma once\nf("take a seat.", "/auth/seat/1", "/kiosks", "person:read");  // "seat"\n')
        for name in ("tools/bench/a.hpp", "protocols/http/tests/a.hpp"):
            self.write(name, '#pragma once\nf("seat");\n')
        self.assert_clean()

    def test_the_format_cache_skips_only_unchanged_files_that_passed(self) -> None:
        (self.root / "build").mkdir()
        self.write(".clang-format", "BasedOnStyle: Google\n")
        self.write("base/a.hpp", "#pragma once\nint one();\n")
        self.write("base/b.hpp", "#pragma once\nint* two();\n")
        self.assert_clean()
        with mock.patch("tidy_format.run_clang_format", side_effect=AssertionError("a file was checked again")):
            self.assert_clean()
        self.write("base/a.hpp", "#pragma once\nint   one();\n")
        for _ in range(2):
            self.assert_found("base/a.hpp:2", "form")
        self.write(".clang-format", "BasedOnStyle: LLVM\n")
        self.assert_found("base/b.hpp:2", "form")

    def test_a_protocol_does_not_include_the_simulator(self) -> None:
        self.header("sim/plan/plan.hpp")
        self.header("protocols/http/server.hpp", '"sim/plan/plan.hpp"')
        self.assert_found("protocols/http/server.hpp:2", "layers", "without the simulator")

    def test_a_protocol_does_not_include_the_contract_of_a_business_domain(self) -> None:
        self.header("actors/shop/commerce/contracts/cart.hpp")
        self.header("protocols/http/server.hpp", '"actors/shop/commerce/contracts/cart.hpp"')
        self.assert_found("protocols/http/server.hpp:2", "domains", "commerce")

    def test_an_installed_header_includes_only_installed_headers(self) -> None:
        self.header("base/bytes.hpp")
        self.header("base/time.hpp", '"base/bytes.hpp"')
        self.write("include/bitvelocity/meson.build", "inner = {\n  'base': ['bytes.hpp', 'time.hpp'],\n}\n")
        self.assert_clean()
        self.write("include/bitvelocity/meson.build", "inner = {\n  'base': ['time.hpp'],\n}\n")
        self.assert_found("base/time.hpp:2", "installed", "base/bytes.hpp")

    def test_a_node_test_that_no_build_file_names_is_reported(self) -> None:
        self.write("tests/web/meson.build", "foreach name : ['shop']\n  test(name, files(name + '_test.ts'))\nendforeach\n")
        self.write("tests/web/shop_test.ts", "export {};\n")
        self.assert_clean()
        self.write("tests/web/forgotten_test.ts", "export {};\n")
        self.assert_found("tests/web/forgotten_test.ts:1", "built", "tests/web/meson.build")


if __name__ == "__main__":
    unittest.main()
