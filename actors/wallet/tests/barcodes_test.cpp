// covers: actors/wallet/views/barcode_drawing.cpp
#include "actors/wallet/views/barcodes.hpp"

#include <doctest/doctest.h>

#include <cctype>

#include "actors/wallet/contracts/barcode.hpp"
#include "actors/wallet/tests/known_market.hpp"
#include "base/ean13.hpp"

namespace bv::payments {
using barcode_view::picture_format;
using barcode_view::symbology;
using bv::test::start;

namespace {

const std::string number = ean13_for(1);

barcode::created made(bool once) {
  return {number, "bakery", "mia", {1'250, "USD"},
          "",     once,     {},    barcode_text(number, {1'250, "USD"}, {}, "70000000000000007000"),
          start};
}

barcode_view::barcode_row row_of(const barcode::created& fact) {
  return {fact.id,         fact.account,          fact.owner, fact.amount, fact.memo, fact.once,
          fact.expires_at, barcode::status::live, fact.code};
}

/// Pixels across, of a PNG file.
int width_of(const bytes& png) {
  int width = 0;
  for (std::size_t i = 16; i < 20; ++i) width = width * 256 + static_cast<unsigned char>(png.at(i));
  return width;
}

result<barcode_view::picture> draw(const test::known_market& market, symbology as, picture_format format,
                                   const char* who = "mia") {
  return test::ask<barcode_view::picture>(*make_barcode_picture(market.rows("barcodes")),
                                          barcode_view::barcode_picture{number, as, format}, who);
}

}  // namespace

TEST_CASE("barcodes: a text says the number, or is one") {
  CHECK(barcode_number(barcode_text(number, {5, "USD"}, start, "AB")) == number);
  CHECK(barcode_number(number) == number);
  for (const auto* wrong : {"", "BV1.", "BV1.123.5USD", "2000000000010", "hello", "BV1.20000000000"}) {
    CAPTURE(wrong);
    const auto outcome = barcode_number(wrong);
    REQUIRE_FALSE(outcome.has_value());
    CHECK(outcome.error().code == "barcode_malformed");
  }
}

TEST_CASE("barcodes: what scanners add and change is not a part of the code") {
  const auto row = row_of(made(false));
  const auto upc_a = std::string("036000291452");
  CHECK(barcode_number(upc_a) == "0" + upc_a);
  CHECK(barcode_number("0" + number) == number);
  CHECK_FALSE(barcode_number("1" + number));
  auto other_case = row.code;
  for (char& c : other_case) c = static_cast<char>(std::tolower(c));
  for (const auto& said : {row.code, other_case, short_barcode_text(row), number, "0" + number})
    for (const auto& scanned :
         {said + "\r", said + "\r\n", "\t" + said + "\t", "]C1" + said, "]e0" + said + "\n", " " + said}) {
      CAPTURE(scanned);
      CHECK(barcode_number(scanned) == number);
      CHECK(barcode_says(row, scanned));
    }
}

TEST_CASE("barcodes: one for a single payment is known by its whole seal, in either form") {
  const auto row = row_of(made(true));
  const auto digits = short_barcode_text(row);
  CHECK(digits.size() == 24);
  CHECK(barcode_says(row, digits));
  CHECK_FALSE(barcode_says(row, number));
  for (std::size_t i = 0; i < digits.size(); ++i) {
    auto altered = digits;
    altered[i] = altered[i] == '9' ? '0' : static_cast<char>(altered[i] + 1);
    CHECK_FALSE(barcode_says(row, altered));
  }
  auto sealed_otherwise = row;
  sealed_otherwise.code.back() = 'F';
  CHECK(short_barcode_text(sealed_otherwise) != digits);
}

TEST_CASE("barcodes: what is known of one follows it") {
  test::known_market market;
  market.see<barcode::contract>("barcode", number, made(true));
  const auto status_now = [&] {
    test::known_facts facts;
    market.tell(facts);
    const auto self = entity_key::trusted("default", "intent", "p");
    const auto found = find_barcode({start, self, 0, "", "", 0, facts}, number);
    REQUIRE(found);
    return found->status;
  };
  CHECK(status_now() == barcode::status::live);
  market.see<barcode::contract>("barcode", number, barcode::claimed{"p", start});
  CHECK(status_now() == barcode::status::claimed);
  market.see<barcode::contract>("barcode", number, barcode::released{"p", start});
  CHECK(status_now() == barcode::status::live);
  market.see<barcode::contract>("barcode", number, barcode::used{"p", start});
  CHECK(status_now() == barcode::status::used);
  market.see<barcode::contract>("barcode", number, barcode::gone{start});
  CHECK(status_now() == barcode::status::withdrawn);
}

TEST_CASE(
    "barcodes: they are drawn for their owner, as what can say them (an independent reader reads them in tests/e2e)") {
  test::known_market market;
  market.see<barcode::contract>("barcode", number, made(true));
  const auto png = draw(market, symbology::qr, picture_format::png);
  REQUIRE(png.has_value());
  CHECK(png->media_type == "image/png");
  CHECK(png->content.starts_with("\x89PNG"));
  constexpr int dots_of_a_receipt = 384;
  CHECK(width_of(png->content) <= dots_of_a_receipt);
  CHECK(width_of(draw(market, symbology::code128, picture_format::png)->content) <= dots_of_a_receipt);
  const auto text = draw(market, symbology::code128, picture_format::text);
  REQUIRE(text.has_value());
  CHECK(text->content == short_barcode_text(row_of(made(true))));
  const auto svg = draw(market, symbology::code128, picture_format::svg);
  REQUIRE(svg.has_value());
  CHECK(svg->media_type == "image/svg+xml");
  CHECK(svg->content.starts_with("<svg "));
  CHECK(draw(market, symbology::qr, picture_format::svg, "eve").error().code == "not_owner");
  CHECK(draw(market, symbology::ean13, picture_format::png).error().code == "symbology_unfit");
  CHECK(draw({}, symbology::qr, picture_format::png).error().code == "barcode_unknown");
}

TEST_CASE("barcodes: one that is paid many times can be a number alone") {
  test::known_market market;
  market.see<barcode::contract>("barcode", number, made(false));
  const auto svg = draw(market, symbology::ean13, picture_format::svg);
  REQUIRE(svg.has_value());
  CHECK(svg->content.find(number.substr(1, 6)) != bytes::npos);
  CHECK(width_of(draw(market, symbology::ean13, picture_format::png)->content) <= 384);
}

}  // namespace bv::payments
