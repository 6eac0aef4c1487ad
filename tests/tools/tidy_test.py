"""Each rule of tools/tidy is broken once in a small tree of its own, and tidy must name the file, the line and the rule."""
import sys
import unittest

from small_tree import TIDY, small_tree

# Written in two parts, because tidy reads this file too.
UNFINISHED = "TO" + "DO"
SWITCHED_OFF = "#if" + " 0"


class tidy_test(small_tree):
    def test_a_well_formed_tree_has_no_findings(self):
        self.header("base/result.hpp")
        self.write("storage/meson.build", "storage = static_library('storage', 'log.cpp')\n")
        self.header("storage/log.hpp", '"base/result.hpp"')
        self.write("storage/log.cpp", '#include "storage/log.hpp"\n#include <rocksdb/db.h>\n')
        self.write("tests/storage/log_test.cpp", '#include "storage/log.hpp"\n#include <doctest/doctest.h>\n')
        self.assert_clean()

    def test_code_has_the_form_that_the_project_says(self):
        self.write(".clang-format", "BasedOnStyle: Google\n")
        self.header("storage/log.hpp")
        self.assert_clean()
        self.write("storage/log.hpp", "#pragma once\nint one();\nint   two();\nint   three();\n")
        self.assert_found("storage/log.hpp:3", "form", "clang-format -i")

    def test_the_form_is_not_checked_with_another_version_of_clang_format(self):
        self.write(".clang-format", "# Needs version 1\nBasedOnStyle: Google\n")
        self.write("storage/log.hpp", "#pragma once\nint   two();\n")
        self.assert_clean()

    def test_an_empty_tree_is_a_usage_error(self):
        self.assertEqual(self.run_tidy()[0], 2)

    def test_a_lower_layer_may_not_include_a_higher_one(self):
        self.header("runtime/node/node.hpp")
        self.header("storage/log.hpp", "<vector>", '"runtime/node/node.hpp"')
        self.assert_found("storage/log.hpp:3", "layers", "runtime/node/node.hpp", "above")

    def test_the_saga_engine_may_not_include_a_domain(self):
        self.header("actors/shop/commerce/cart.hpp")
        self.header("sagas/engine/step.hpp", '"actors/shop/commerce/cart.hpp"')
        self.assert_found("sagas/engine/step.hpp:2", "layers", "above")

    def test_rules_and_views_include_neither_sagas_nor_the_simulator_nor_a_wire(self):
        for folder in ("rules", "views"):
            for target in ("sagas/engine/step.hpp", "sim/world/disk.hpp", "protocols/edge/door.hpp", "actors/shop/commerce/sagas/checkout.hpp"):
                self.header(target)
                self.header(f"actors/shop/commerce/{folder}/cart.hpp", "<vector>", f'"{target}"')
                self.assert_found(f"actors/shop/commerce/{folder}/cart.hpp:3", "purity", target)
            self.header(f"actors/shop/commerce/{folder}/cart.hpp")

    def test_what_rules_are_written_with_includes_no_saga(self):
        self.header("sagas/engine/step.hpp")
        self.header("runtime/common/money.hpp", '"sagas/engine/step.hpp"')
        self.assert_found("runtime/common/money.hpp:2", "layers", "stands above runtime/common")

    def test_a_domain_includes_no_wire(self):
        self.header("protocols/edge/door.hpp")
        self.header("actors/shop/commerce/sagas/checkout.hpp", '"protocols/edge/door.hpp"')
        self.assert_found("actors/shop/commerce/sagas/checkout.hpp:2", "layers", "above")

    def test_a_domains_sagas_may_include_the_engine_and_its_sim_the_simulator(self):
        for name in ("actors/shop/commerce/cart.hpp", "include/bitvelocity/saga.hpp", "include/bitvelocity/simulation/scenario.hpp"):
            self.header(name)
        includes = ['"actors/shop/commerce/cart.hpp"', "<bitvelocity/saga.hpp>", "<bitvelocity/simulation/scenario.hpp>"]
        self.header("actors/shop/commerce/sagas/checkout.hpp", *includes[:2])
        self.header("actors/shop/commerce/sim/people.hpp", *includes)
        self.write("actors/shop/commerce/domain.cpp", "".join(f"#include {name}\n" for name in includes[:2]))
        self.write("actors/shop/commerce/tests/commerce_domain_test.cpp", "// covers: actors/shop/commerce/domain.cpp\n")
        self.assert_clean()

    def test_a_domain_is_named_by_nobody_else(self):
        self.write("actors/meson.build", "applications = {'wallet': ['shop']}\n")
        self.header("actors/shop/commerce/cart.hpp")
        for name in ("actors/wallet/sagas/pay.hpp", "tools/bench/cart.hpp", "tests/storage/a.hpp"):
            self.header(name, '"actors/shop/commerce/cart.hpp"')
        self.header("storage/log.hpp")
        self.assert_clean()
        self.header("tools/server/node/config/config.hpp", '"actors/shop/commerce/cart.hpp"')
        self.assert_found("tools/server/node/config/config.hpp:2", "domains", "commerce")
        self.write("tools/server/node/config/config.hpp", "#pragma once\n// commerce::cart\nusing bv::commerce::cart;\n")
        self.assert_found("tools/server/node/config/config.hpp:3", "domains", "commerce")

    def test_a_domain_whose_contracts_are_the_platforms_is_known_by_its_contracts_only(self) -> None:
        self.header("protocols/identity/rules.hpp")
        self.header("protocols/identity/contracts/person.hpp")
        self.write("protocols/access/login.hpp", '#pragma once\n#include "protocols/identity/contracts/person.hpp"\nusing bv::identity::person;\n')
        self.assert_clean()
        self.header("tools/server/node/node.hpp", '"protocols/identity/rules.hpp"')
        self.assert_found("tools/server/node/node.hpp:2", "domains", "identity")

    def test_each_exception_is_still_needed(self):
        sys.path.insert(0, str(TIDY.parent))
        from tidy_tables import DOMAIN_KNOWN_IN
        from tidy_tree import domain_of, read_tree
        named_in = {source.layer for source in read_tree(TIDY.parents[1]) for _, quoted, target in source.includes if quoted and domain_of(target)}
        for folder, reason in DOMAIN_KNOWN_IN.items():
            self.assertTrue(any(f"{layer}/".startswith(f"{folder}/") for layer in named_in),
                            f"{folder} names no domain any more: take it out of DOMAIN_KNOWN_IN ({reason})")

    def test_a_protocol_may_not_include_a_tool(self):
        self.header("tools/server/node/config/config.hpp")
        self.header("protocols/http/server.hpp", '"tools/server/node/config/config.hpp"')
        self.assert_found("protocols/http/server.hpp:2", "layers")

    def test_a_folder_includes_nothing_that_the_build_comes_to_later(self):
        self.write("meson.build", "subdir('storage')\nsubdir('sim')\nsubdir('tools/server/node')\n")
        self.write("sim/meson.build", "parts = [\n  'plan',\n  'run',\n]\nforeach part : parts\n  subdir(part)\nendforeach\n")
        for folder in ("storage", "sim/plan", "sim/run", "tools/server/node"):
            self.write(f"{folder}/meson.build", "a = 1\n")
        self.header("sim/plan/plan.hpp", '"storage/log.hpp"')
        self.header("storage/log.hpp")
        self.header("sim/run/run.hpp", '"sim/plan/plan.hpp"')
        self.header("sim/sim.hpp", '"sim/run/run.hpp"')
        self.assert_clean()
        self.header("sim/run/later.hpp")
        self.header("sim/plan/wrong.hpp", '"sim/run/later.hpp"')
        self.assert_found("sim/plan/wrong.hpp:2", "order", "sim/run")
        self.header("sim/run/parts/part.hpp")
        self.header("sim/plan/wrong.hpp", '"sim/run/parts/part.hpp"')
        self.assert_found("sim/plan/wrong.hpp:2", "order", "sim/run")
        self.header("sim/plan/wrong.hpp", '"sim/sim.hpp"')
        self.assert_found("sim/plan/wrong.hpp:2", "order", "sim after sim/plan")

    def test_the_drawing_of_the_folders_is_true(self):
        self.header("storage/log.hpp", '"base/result.hpp"')
        self.header("base/result.hpp")
        drawing = '## Layers\n```mermaid\nflowchart TB\n  storage["storage<br/>disk"]\n  base["base"]\n{}```\n'
        self.write("docs/internals/architecture.md", drawing.format("  storage --> base\n"))
        self.assert_clean()
        self.write("docs/internals/architecture.md", drawing.format(""))
        self.assert_found("storage/log.hpp:2", "drawing", "no way from storage to base")
        self.write("docs/internals/architecture.md", drawing.format("  storage --> base\n  base --> storage\n"))
        self.assert_found("docs/internals/architecture.md:1", "drawing", "base is drawn to include storage")

    def test_caf_is_not_seen_in_a_protocol(self):
        self.header("protocols/http/server.hpp", "<caf/all.hpp>")
        self.assert_found("protocols/http/server.hpp:2", "libraries", "CAF")

    def test_caf_is_seen_in_the_runtime_and_its_tests(self):
        self.header("runtime/shards/shard.hpp", "<caf/all.hpp>")
        self.write("tests/runtime/shards/shard_test.cpp", "#include <caf/all.hpp>\n")
        self.assert_clean()

    def test_rocksdb_is_seen_in_storage_only(self):
        self.header("runtime/shards/shard.hpp", "<rocksdb/db.h>")
        self.assert_found("runtime/shards/shard.hpp:2", "libraries", "RocksDB")

    def test_asio_is_seen_in_wire_protocols_only(self):
        self.header("base/schema/json/json.hpp", "<boost/asio.hpp>")
        self.assert_found("base/schema/json/json.hpp:2", "libraries", "Beast/Asio")

    def test_a_library_may_belong_to_one_folder_of_a_layer(self):
        self.header("sim/plan/document.hpp", "<toml++/toml.h>")
        self.assert_clean()
        self.header("sim/world/disk.hpp", "<toml++/toml.h>")
        self.assert_found("sim/world/disk.hpp:2", "libraries", "config")

    def test_a_test_library_is_not_seen_in_product_code(self):
        self.header("storage/log.hpp", "<doctest/doctest.h>")
        self.assert_found("storage/log.hpp:2", "libraries", "test libraries")

    def test_a_domains_rules_reach_no_thread(self):
        self.header("actors/shop/commerce/rules/cart.hpp", "<thread>")
        self.assert_found("actors/shop/commerce/rules/cart.hpp:2", "purity", "<thread>")

    def test_a_domains_tests_are_tests(self):
        self.header("include/bitvelocity/testing.hpp")
        self.header("actors/shop/commerce/tests/any.hpp", "<thread>", "<rapidcheck.h>", '"include/bitvelocity/testing.hpp"')
        self.assert_clean()

    def test_a_quoted_include_names_a_file_of_the_tree(self):
        self.header("storage/log.hpp", '"batch.hpp"')
        self.assert_found("storage/log.hpp:2", "paths", "path from the root")

    def test_a_generated_header_is_known_by_its_contract_or_its_meson_build(self):
        self.write("actors/shop/commerce/cart.capnp", "@0xb1e7c0a1d5f05001;\n")
        self.write("actors/meson.build", "foreach domain : ['shop/commerce']\n  configure_file(output: domain + '_aggregates.hpp')\nendforeach\n")
        self.write("actors/shop/commerce/meson.build", "foreach name : ['cart']\n  custom_target(name + '.capnp')\nendforeach\n")
        self.write("tools/bench/meson.build", "configure_file(output: 'version.hpp')\n")
        self.header("tools/bench/main.hpp", '"actors/shop/commerce/cart.hpp"', '"tools/bench/version.hpp"', '"actors/shop/commerce/cart.capnp.h"',
                    '"actors/commerce_aggregates.hpp"')
        self.assert_clean()

    def test_two_files_may_not_include_each_other(self):
        self.header("storage/a.hpp", '"storage/b.hpp"')
        self.header("storage/b.hpp", '"storage/a.hpp"')
        self.assert_found("storage/a.hpp:2", "cycles", "storage/a.hpp → storage/b.hpp → storage/a.hpp")

    def test_two_folders_may_not_include_each_other(self):
        self.header("actors/shop/commerce/cart.hpp", '"actors/wallet/ledger.hpp"')
        self.header("actors/shop/commerce/price.hpp")
        self.header("actors/wallet/ledger.hpp")
        self.header("actors/wallet/hold.hpp", '"actors/shop/commerce/price.hpp"')
        self.assert_found("actors/shop/commerce/cart.hpp:2", "cycles", "domains/commerce → domains/payments → domains/commerce")

    def test_a_domains_contracts_rules_and_views_are_one(self):
        self.header("actors/shop/commerce/commerce.hpp")
        self.header("actors/shop/commerce/rules/cart.hpp", '"actors/shop/commerce/commerce.hpp"', '"actors/shop/commerce/views/stock.hpp"')
        self.header("actors/shop/commerce/rules/price.hpp")
        self.header("actors/shop/commerce/views/stock.hpp", '"actors/shop/commerce/rules/price.hpp"')
        self.write("actors/shop/commerce/domain.cpp", '#include "actors/shop/commerce/rules/cart.hpp"\n')
        self.write("actors/shop/commerce/tests/domain_test.cpp", "int a = 1;\n")
        self.assert_clean()

    def test_a_source_file_without_a_test_is_named(self):
        self.write("storage/log.cpp", "int a = 1;\n")
        self.assert_found("storage/log.cpp:1", "mirror", "tests/storage/log_test.cpp")

    def test_a_domains_source_file_without_a_test_is_named(self):
        for folder in ("rules", "views", "sagas"):
            self.write(f"actors/shop/commerce/{folder}/{folder}_of_cart.cpp", "int a = 1;\n")
            self.assert_found(f"actors/shop/commerce/{folder}/{folder}_of_cart.cpp:1", "mirror", f"actors/shop/commerce/tests/{folder}_of_cart_test.cpp")
            self.write(f"actors/shop/commerce/tests/{folder}_of_cart_test.cpp", "int a = 1;\n")
            self.assert_clean()

    def test_a_source_file_is_tested_by_name_by_header_or_by_word(self):
        for name in ("a", "b", "c", "file_x", "file_y"):
            self.write(f"storage/{name}.cpp", "int a = 1;\n")
        self.header("storage/b.hpp")
        self.write("tests/storage/a_test.cpp", '// covers: storage/c.cpp, storage/file_*.cpp\n#include "storage/b.hpp"\n')
        self.assert_clean()

    def test_a_test_of_the_whole_program_may_cover_a_file(self) -> None:
        for name in ("a", "b"):
            self.write(f"storage/{name}.cpp", "int a = 1;\n")
        self.write("tests/e2e/node_test.py", "# covers: storage/a.cpp\n")
        self.assert_found("storage/b.cpp:1", "mirror", "b_test.cpp")
        self.write("tests/storage/clients/other_test.mjs", "// covers: storage/b.cpp\n")
        self.assert_clean()

    def test_a_test_that_covers_a_file_which_is_gone_is_told(self):
        self.header("storage/log.hpp")
        self.write("tests/storage/log_test.cpp", "// covers: storage/log.hpp, storage/gone.cpp (and more)\n")
        self.assert_found("tests/storage/log_test.cpp:1", "mirror", "storage/gone.cpp")

    def test_a_test_folder_without_its_folder_is_named(self):
        self.write("tests/storrage/log_test.cpp", "int a = 1;\n")
        self.assert_found("tests/storrage/log_test.cpp:1", "mirror", "storrage/")

    def test_a_source_file_that_no_build_file_names_is_told(self):
        self.write("storage/meson.build", "storage = static_library('storage', 'log.cpp', 'rocks/db.cpp')  # 'forgotten.cpp'\n")
        for name in ("log", "rocks/db", "forgotten"):
            self.write(f"storage/{name}.cpp", "int a = 1;\n")
        self.write("tests/storage/log_test.cpp", "// covers: storage/*.cpp\n")
        self.assert_found("storage/forgotten.cpp:1", "built", "storage/meson.build")
        self.assertEqual(self.run_tidy()[1].count("[built]"), 1)

    def test_a_python_test_that_no_build_file_names_is_told(self):
        self.write("tests/e2e/meson.build", "foreach name : ['node_test']\n  test(name, files(name + '.py'))\nendforeach\n")
        self.write("tests/e2e/node_test.py", "a = 1\n")
        self.assert_clean()
        self.write("tests/e2e/forgotten_test.py", "a = 1\n")
        self.assert_found("tests/e2e/forgotten_test.py:1", "built", "tests/e2e/meson.build")

    def test_a_build_file_that_no_other_names_is_told(self):
        self.write("meson.build", "subdir('storage')\nsubdir('tests/storage')\n")
        for folder in ("storage", "tests/storage", "storage/forgotten"):
            self.write(f"{folder}/meson.build", "a = 1\n")
        self.assert_found("storage/forgotten/meson.build:1", "built", "storage/meson.build")
        self.assertEqual(self.run_tidy()[1].count("[built]"), 1)

    def test_an_aggregate_is_built_by_its_name_in_a_list(self):
        listed = "foreach name : ['cart']\n  custom_target(name + '.capnp')\nendforeach\n"
        self.write("meson.build", "project('a', 'cpp')\nsubdir('actors/shop/commerce')\n")
        self.write("actors/shop/commerce/meson.build", listed)
        self.write("actors/shop/commerce/cart.capnp", "@0xb1e7c0a1d5f05001;\n")
        self.write("actors/shop/commerce/rules/cart.cpp", "int a = 1;\n")
        self.write("actors/shop/commerce/tests/cart_test.cpp", "int a = 1;\n")
        self.assert_clean()
        self.write("actors/shop/commerce/coupon.capnp", "@0xb1e7c0a1d5f05002;\n")
        self.assert_found("actors/shop/commerce/coupon.capnp:1", "built", "commerce/meson.build")
        self.write("actors/shop/commerce/coupon.capnp", "")
        self.write("actors/shop/commerce/views/cart.cpp", "int a = 1;\n")  # no more than what follows from the name
        self.assert_found("actors/shop/commerce/views/cart.cpp:1", "built", "commerce/meson.build")

    def test_two_aggregates_of_one_name_are_told(self):
        for folder in ("cinema", "shop/commerce"):
            self.write(f"actors/{folder}/cart.capnp", f'@0xb1e7c0a1d5f05001;\n$Bv.aggregate(name = "cart", domain = "{folder}");\n')
        self.assert_found("actors/shop/commerce/cart.capnp:2", "built", "actors/cinema/cart.capnp")

    def test_a_file_has_at_most_400_lines(self):
        self.write("storage/log.hpp", "#pragma once\n" + "int a();\n" * 399)
        self.assert_clean()
        self.write("storage/log.hpp", "#pragma once\n" + "int a();\n" * 400)
        self.assert_found("storage/log.hpp:401", "length", "401 lines")

    def test_a_folder_has_at_most_28_files(self) -> None:
        for number in range(28):
            self.header(f"storage/part_{number}.hpp")
        self.assert_clean()
        self.header("storage/one_more.hpp")
        self.assert_found("storage:1", "crowded", "29 files")

    def test_unfinished_work_is_named(self):
        self.write("storage/log.hpp", f"#pragma once\n// {UNFINISHED}: later\n")
        self.assert_found("storage/log.hpp:2", "unfinished", UNFINISHED)

    def test_switched_off_code_is_named(self):
        self.write("storage/log.hpp", f"#pragma once\n{SWITCHED_OFF}\n#endif\n")
        self.assert_found("storage/log.hpp:2", "unfinished")

    def test_a_script_is_read_too(self):
        self.write("tools/setup", f"#!/bin/sh\n# {UNFINISHED}\n")
        self.assert_found("tools/setup:2", "unfinished")

    def assert_call(self, name, code, word):
        self.write(name, "#pragma once\n" + code + "\n")
        self.assert_found(f"{name}:2", "calls", word)

    def test_deterministic_code_reads_no_clock(self):
        self.assert_call("runtime/a.hpp", "auto a = std::chrono::system_clock::now();", "system_clock")

    def test_deterministic_code_draws_no_std_random_numbers(self):
        self.assert_call("sagas/engine/a.hpp", "std::random_device seed;", "random_device")

    def test_deterministic_code_calls_no_rand(self):
        self.assert_call("actors/shop/commerce/a.hpp", "inline int a() { return rand(); }", "rand(")

    def test_deterministic_code_reads_no_environment(self):
        self.assert_call("storage/a.hpp", 'auto a = std::getenv("A");', "getenv")

    def test_a_test_does_not_sleep(self):
        self.header("storage/a.hpp")
        self.assert_call("tests/storage/a_test.hpp", "std::this_thread::sleep_for(a);", "sleep_for")

    def test_a_loop_does_not_walk_through_what_a_temporary_owned(self):
        self.assert_call("storage/a.hpp", "for (const auto& one : who->now()->state.nodes) use(one);", ")->")
        self.write("storage/a.hpp", "#pragma once\nfor (int i = a()->b; i < c()->d; ++i) for (auto& one : it->all.nodes) use()->x(one);\n")
        self.assert_clean()

    def test_a_call_in_a_comment_or_a_string_is_no_call(self):
        self.write("storage/a.hpp", '''\
            #pragma once
            // rand() would not do
            inline const char* a = "rand()";  /* nor would
            std::random_device */
            inline int b = 10'000;
            ''')
        self.assert_clean()

    def test_a_reason_beside_a_call_allows_it(self):
        self.write("storage/a.hpp", """\
            #pragma once
            // tidy-allow: clock: measures how long a write takes; reaches only a metric
            auto a = std::chrono::steady_clock::now();
            """)
        self.assert_clean()

    def test_an_allowance_without_a_reason_or_for_another_rule_allows_nothing(self):
        for allowance in ("tidy-allow: clock", "tidy-allow: random: because"):
            self.assert_call("storage/a.hpp", f"auto a = std::chrono::steady_clock::now();  // {allowance}", "steady")

    def plant(self, *points):
        """A tree with two mutants, one of them planted at each of `points`."""
        self.write("base/mutation.hpp", '#pragma once\n/// if (mutated("lost")) as an example is no point\n')
        self.write("actors/shop/commerce/rules/found.hpp", '#pragma once\ninline bool b = mutated("found-twice");\n')
        self.write("sim/hunt/mutants_lost.cpp", 'auto some = {{"lost", "Something is lost."}};\n')
        self.write("actors/shop/commerce/sim/mutants.cpp", 'auto more = {{"found-twice", "It is there again."}};\n')
        self.write("tests/sim/hunt/mutants_test.cpp", '// covers: sim/hunt/mutants_*.cpp, actors/*/sim/mutants.cpp\nauto a = mutated("lost");\n')
        for name in points:
            self.write(name, '#pragma once\ninline bool a = mutated("lost");\n')

    def test_a_mutant_is_planted_once(self):
        self.plant("storage/a.hpp")
        self.assert_clean()

    def test_a_mutant_that_is_planted_nowhere_is_named(self):
        self.plant()
        self.assert_found("sim/hunt/mutants_lost.cpp:1", "mutations", "lost", "nowhere")

    def test_a_mutant_that_is_planted_twice_is_named(self):
        self.plant("runtime/a.hpp", "storage/b.hpp")
        self.assert_found("storage/b.hpp:2", "mutations", "lost", "runtime/a.hpp:2")

    def test_a_mutant_that_is_listed_nowhere_is_named(self):
        self.plant("storage/a.hpp")
        self.write("sim/hunt/mutants_lost.cpp", "")
        self.assert_found("storage/a.hpp:2", "mutations", "lost", "sim/hunt/mutants_*.cpp")

    def test_a_header_guards_itself(self):
        self.write("storage/a.hpp", "int a();\n")
        self.assert_found("storage/a.hpp:1", "headers", "#pragma once")

    def test_a_header_opens_no_namespace(self):
        self.write("storage/a.hpp", "#pragma once\nusing namespace std;\n")
        self.assert_found("storage/a.hpp:2", "headers", "using namespace")


if __name__ == "__main__":
    unittest.main()
