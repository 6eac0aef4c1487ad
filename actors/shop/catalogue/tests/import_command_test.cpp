// covers: actors/shop/cli/catalog_commands.cpp
#include <doctest/doctest.h>

#include <unistd.h>
#include <filesystem>
#include <fstream>

#include "actors/shop/catalogue/contracts/import_faults.hpp"
#include "actors/shop/catalogue/contracts/product_import.hpp"
#include "actors/shop/cli/catalog_commands.hpp"
#include "tests/protocols/rpc/held_node.hpp"

namespace bv::tools {
namespace {

/// Imports any file at once, with one adjustment. Its first queries time out.
class node_with_slow_queries final : public rpc::test::held_node {
 public:
  explicit node_with_slow_queries(int timeouts) : timeouts_(timeouts) {
    show(catalogue::product_import::contract::encode(import_));
  }

  void ask(runtime::command_request, runtime::receipt_handler answer) override {
    import_.status = catalogue::product_import::status::done;
    import_.counts = {.created = 4'969, .adjustments = {{{"stock_missing", 1}}}};
    show(catalogue::product_import::contract::encode(import_));
    answer(runtime::receipt{1, {}, false});
  }
  void ask_query(std::string_view, std::string_view, bytes, rpc::answer_handler<bytes> answer) override {
    if (timeouts_-- > 0) return answer(failure(error_kind::timeout, "timeout", "nothing was done, so retry"));
    answer(encode(catalogue::import_faults::fault_page{.items = {{2, "MUG", "", "stock_missing", "no quantity"}}}));
  }

 private:
  int timeouts_;
  catalogue::product_import::state import_;
};

TEST_CASE("catalog import: a report that times out is retried, and does not fail a complete import") {
  const auto file = std::filesystem::temp_directory_path() / ("bv-import-" + std::to_string(::getpid()) + ".csv");
  std::ofstream(file) << "sku\nMUG\n";
  for (const int timeouts : {2, 100}) {
    CAPTURE(timeouts);
    node_with_slow_queries node(timeouts);
    std::string printed;
    const auto print = [&](std::string_view text) { printed += text; };
    const client_manner how{
        .on = {}, .write = print, .remark = print, .fresh_id = {}, .now = [] { return timestamp{1}; }};
    catalog_import_options options;
    options.file = file.string();
    CHECK(run_catalog_import(node, options, how).has_value());
    CHECK(printed.find("4969 created") != std::string::npos);
    CHECK((printed.find("no quantity") != std::string::npos) == (timeouts == 2));
    CHECK((printed.find("the import is complete") != std::string::npos) == (timeouts == 100));
  }
  std::filesystem::remove(file);
}

}  // namespace
}  // namespace bv::tools
