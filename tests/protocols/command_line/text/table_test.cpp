#include "protocols/command_line/text/table.hpp"

#include <doctest/doctest.h>

#include <sstream>

#include "protocols/command_line/text/plain_text.hpp"

namespace repl_terminal_tests {

using namespace bv::repl;

namespace {

table products() {
  return {{"sku", "name", "price", "tags", "currency", "note"},
          {{{"MUG-1"},
            {"A mug that holds three hundred and fifty ml"},
            {"12.50", cell_kind::number},
            {},
            {"USD"},
            {"sells well"}},
           {{"TEA-12"}, {"Tea"}, {"7.00", cell_kind::number}, {}, {"USD"}, {"new"}}}};
}

std::size_t widest_line(const std::string& text) {
  std::size_t widest = 0;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) widest = std::max(widest, width_of(line));
  return widest;
}

}  // namespace

TEST_CASE("table: columns are as wide as what is in them, numbers end below each other") {
  CHECK(to_text(table{{"sku", "units"}, {{{"MUG-1"}, {"5", cell_kind::number}}, {{"T"}, {"1200", cell_kind::number}}}},
                0, 0, false) ==
        "sku    units\n"
        "MUG-1      5\n"
        "T       1200");
}

TEST_CASE("table: on a narrow terminal empty columns go first, then long texts are cut") {
  CHECK(to_text(products(), 60, 0, false) ==
        "sku     name                     price  currency  note\n"
        "MUG-1   A mug that holds three…  12.50  USD       sells well\n"
        "TEA-12  Tea                       7.00  USD       new");
}

TEST_CASE("table: then go columns that say the same in each row, and a line names what is missing") {
  CHECK(to_text(products(), 40, 0, false) ==
        "sku     name           price  note\n"
        "MUG-1   A mug that h…  12.50  sells well\n"
        "TEA-12  Tea             7.00  new\n"
        "not shown: currency");
}

TEST_CASE("table: no line is wider than the terminal as long as the first column fits") {
  for (std::size_t width = 20; width < 120; ++width) {
    CAPTURE(width);
    CHECK(widest_line(to_text(products(), width, 4, false)) <= width);
  }
}

TEST_CASE("table: what names the rows stays whole, other texts are cut for it") {
  const table sagas{{"id", "message"}, {{{"checkout-ed4edadb7de0cea8558c"}, {"the customer's bank has said no"}}}};
  CHECK(to_text(sagas, 50, 0, false) ==
        "id                             message\ncheckout-ed4edadb7de0cea8558c  the customer's ban…");
}

TEST_CASE("table: numbers are never cut") {
  const auto text = to_text(
      table{{"id", "amount"}, {{{"a long name of something"}, {"12345678901234", cell_kind::number}}}}, 30, 0, false);
  CHECK(text.find("12345678901234") != text.npos);
}

TEST_CASE("table: colours are around the heading, and only if there are any") {
  const table one{{"id"}, {{{"a"}}}};
  CHECK(to_text(one, 0, 0, true) == "\033[1mid\033[0m\na");
  CHECK(to_text(one, 0, 0, false) == "id\na");
}

}  // namespace repl_terminal_tests
