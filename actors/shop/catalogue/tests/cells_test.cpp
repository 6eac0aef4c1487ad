#include "actors/shop/catalogue/sheets/cells.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

namespace bv::catalogue::sheets {
namespace {

/// What is read, or the code of the fault.
std::string number(std::string_view cell, std::string_view locale = "") {
  const auto read = read_number(cell, *habits_of(locale));
  return read ? *read : read.error().code;
}
std::string minor(std::string_view cell, std::string_view currency, std::string_view locale = "") {
  const auto read = read_money(cell, currency, *habits_of(locale));
  return read ? std::to_string(read->minor) : read.error().code;
}
std::string moment(std::string_view cell, std::string_view locale = "", std::string_view zone = "UTC") {
  const auto read = read_moment(cell, *habits_of(locale, zone));
  return read ? to_rfc3339(*read) : read.error().code;
}

}  // namespace

TEST_CASE("cells: a number that can mean one thing only needs no locale") {
  for (const auto* cell : {"1234.5", "1234,50", "1.234,5", "1,234.5", "1\u202f234,5", "1'234.5", "１，２３４．５"})
    CHECK_MESSAGE(number(cell) == "1234.5", std::string(cell));
  CHECK(number("0,125") == "0.125");
  CHECK(number("−3") == "-3");
  CHECK(number("12,34,567") == "1234567");
  for (const auto* cell : {"", "-", "1,2,3", "1.2.3", "12a", "1e3", "1,"})
    CHECK_MESSAGE(number(cell) == "bad_number", std::string(cell));
}

TEST_CASE("cells: 1.234 is what the locale says, and without one it is refused") {
  CHECK(number("1.234") == "ambiguous");
  CHECK(number("1,234") == "ambiguous");
  CHECK(number("1.234", "de") == "1234");
  CHECK(number("1.234", "de-CH") == "1.234");
  CHECK(number("1,234", "ja") == "1234");
  CHECK(number("12.50", "de") == "bad_number");
}

TEST_CASE("cells: money may have the sign of its own currency, and no more decimals than that has") {
  CHECK(minor("12,50\u00a0€", "EUR") == "1250");
  CHECK(minor("EUR 12.5", "EUR") == "1250");
  for (const auto* cell : {"￥1,980", "\\1,980", "１９８０円"}) CHECK(minor(cell, "JPY", "ja") == "1980");
  CHECK(minor("$12.50", "EUR") == "bad_money");
  CHECK(minor("12,505", "EUR", "de") == "bad_money");
  CHECK(minor("1", "EUX") == "currency_unknown");
}

TEST_CASE("cells: a date is read in its time zone, and never guessed") {
  for (const auto* cell : {"2027-03-01", "2027/3/1", "01.03.27", "1.3.2027 00:00", "２０２７年３月１日"})
    CHECK_MESSAGE(moment(cell) == "2027-03-01T00:00:00Z", std::string(cell));
  CHECK(moment("01.07.27 09:00", "", "Europe/Berlin") == "2027-07-01T07:00:00Z");
  CHECK(moment("3/1/2027 12:30 AM", "en-US") == "2027-03-01T00:30:00Z");
  CHECK(moment("3/1/2027 1:30:05 PM", "en-GB") == "2027-01-03T13:30:05Z");
  CHECK(moment("3/24/2027") == "2027-03-24T00:00:00Z");
  for (const auto* locale : {"", "en", "ja"}) CHECK(moment("3/1/2027", locale) == "ambiguous");
  CHECK(moment("27/03/01", "ja") == "ambiguous");
  CHECK(moment("2027-03-01", "", "") == "ambiguous");
  CHECK(moment("2027-03-01T09:00:00+09:00", "", "") == "2027-03-01T00:00:00Z");
  for (const auto* cell : {"3月1日", "30.02.2027", "45717", "2027-03-01 25:00", "9999-01-01", "28.03.2027 02:30"})
    CHECK_MESSAGE(moment(cell, "de", "Europe/Berlin") == "bad_date", std::string(cell));
}

TEST_CASE("cells: there is no such locale, time zone or currency") {
  CHECK_FALSE(habits_of("xx"));
  CHECK_FALSE(habits_of("", "Europe/Atlantis"));
  CHECK_FALSE(habits_of("", "", "EUX"));
}

TEST_CASE("cells: a number that we write is read as the same, with or without a locale") {
  CHECK(rc::check([] {
    const auto written =
        std::to_string(*rc::gen::inRange(-2'000, 2'000)) + "." + std::string(*rc::gen::inRange(0, 4), '0') + "7";
    RC_ASSERT(number(number_cell(written, '.')) == written);
    RC_ASSERT(number(number_cell(written, ',')) == written);
    RC_ASSERT(number(number_cell(written, ','), "de") == written);
  }));
}

}  // namespace bv::catalogue::sheets
