// covers: actors/shop/catalogue/sheets/columns.cpp actors/shop/catalogue/sheets/decoding.cpp actors/shop/catalogue/sheets/to_csv.cpp
#include "actors/shop/catalogue/sheets/reader.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "base/text/csv.hpp"

namespace bv::catalogue::sheets {
namespace {

using namespace std::string_literals;
using product_import::begin;

result<std::vector<line_read>> read_in_chunks(bytes_view file, const begin& settings,
                                              std::size_t chunk_bytes = chunk_bytes_max) {
  product_import::place at;
  std::vector<line_read> all;
  for (; !file.empty(); file.remove_prefix(std::min(chunk_bytes, file.size()))) {
    BV_ASSIGN(const auto lines, read_chunk(at, file.substr(0, chunk_bytes), file.size() <= chunk_bytes, settings));
    all.insert(all.end(), lines.begin(), lines.end());
  }
  return all;
}

/// "2 A Mug|3 bad_money Price|", or why the file can't be read.
std::string told(bytes_view file, const begin& settings = {}, std::size_t chunk_bytes = chunk_bytes_max) {
  const auto lines = read_in_chunks(file, settings, chunk_bytes);
  if (!lines) return lines.error().message;
  std::string text;
  for (const auto& one : *lines)
    text += std::to_string(one.number) + " " +
            (one.fault ? one.fault->code + " " + one.fault->context
                       : one.row.entry.sku + " " + one.row.entry.name.value_or("")) +
            "|";
  return text;
}

bytes utf16(std::u16string_view text) {
  bytes file;
  for (const auto unit : text) file += {static_cast<char>(unit & 0xff), static_cast<char>(unit >> 8)};
  return file;
}

}  // namespace

TEST_CASE("reader: where the chunks end makes no difference, in any encoding") {
  const std::string long_line = "B," + std::string(300, 'x') + "\r\n", end = "5 B " + std::string(300, 'x') + "|6 C ";
  const std::u16string long_wide = u"B\t" + std::u16string(300, u'x') + u"\r\n";
  const std::tuple<bytes, begin, std::string> files[] = {
      {"\xef\xbb\xbfTitle\r\nsku,name\r\nA,\"Kö\r\n\"\"\"\r\n" + long_line + "C,🫖",
       {},
       "3 A Kö\n\"|" + end + "🫖|"},
      {"Title\rsku,name\rA,\"K\xf6\r\"\r" + long_line + "C,\x80", {.locale = "de"}, "3 A Kö\n|" + end + "€|"},
      {"sep=,\nsku,name\nA,\"\xc3\xa4\x95\x5c\n\"\n" + long_line + "C,\x83\x5c\n",
       {.locale = "ja"},
       "3 A ﾃ､表\n|" + end + "ソ|"},
      {utf16(u"\ufeff\r\nsku\tname\r\nA\t\"上\r\n\"\r\n" + long_wide + u"C\t🫖\r\n"),
       {},
       "3 A 上\n|" + end + "🫖|"}};
  for (const auto& [file, settings, expected] : files)
    for (std::size_t chunk_bytes = 1; chunk_bytes <= file.size(); chunk_bytes += 1 + chunk_bytes / 16)
      CHECK_MESSAGE(told(file, settings, chunk_bytes) == expected, chunk_bytes);
}

TEST_CASE("reader: a file that can't be read says where, and what would help") {
  CHECK(told("sku;name\nA;a\nB;K\xf6ln\n").starts_with("line 3 is not UTF-8: specify a locale"));
  CHECK(told(utf16(u"sku,name\n")).starts_with("line 1 is not UTF-8"));
  CHECK(told("PK\3\4…") == "this is a workbook: save its sheet as CSV");
  CHECK(told("Nummer;Name\n1;a\n").starts_with("no header with a sku column was found"));
  CHECK(told("sku,colour\n").starts_with("'colour' is not a known column"));
  CHECK(told("sku,name,Name\n") == "'name' is in the header twice");
  CHECK(told("sku,name\nA,a\nB,\"b\nC,c\n") == "line 3 opens a quote that is not closed");
  CHECK(told("sku\n" + std::string(400'000, 'x')) == "line 2 does not end");
  CHECK_FALSE(check_settings({.encoding = "ISO-2022-JP"}));
  CHECK_FALSE(check_settings({.headings = {{{"Farbe", "colour"}}}}));
}

TEST_CASE("reader: a faulty line names its column, and the next one is read") {
  CHECK(told("Nr,Name,Price,Notiz,\nA,a,dear,,\nB,b,12,50,x\nC,c\n,d,1,\n4.0E+12,e,1,\nF,f,1,x\n",
             {.currency = "USD", .headings = {{{"nr", "sku"}, {"Notiz", ""}}}}) ==
        "2 bad_money Price|3 cells_miscounted |4 cells_miscounted |5 sku_missing Nr|6 sku_rounded Nr|7 F f|");
  CHECK(told("sku,price\nA,1\n") == "2 currency_missing price|");
  CHECK(told("{\"sku\":\"A\",\"name\":\"a\"}\n\n{\"sku\":\"B\",\"nam\":1}\n",
             {.format = product_import::format::ndjson}) == "1 A a|3 unknown_field nam|");
}

TEST_CASE("reader: of the columns of one option or attribute, the filled one counts") {
  const auto lines = read_in_chunks("sku,option:Size,option:size,text:litres,number:Litres\nA,M,,,2\n", {});
  CHECK(lines->front().row.entry.details ==
        commerce::product::details{.options = {{{"Size", "M"}}},
                                   .attributes = {{{"Litres", "2", commerce::product::attribute_type::number}}}});
}

TEST_CASE("reader: what is exported is read as it was, and no cell of it is a formula") {
  CHECK(rc::check([] {
    const auto text = [] {
      return *rc::gen::nonEmpty(rc::gen::container<std::string>(rc::gen::elementOf("a=+-@' \t\n\",;"s)));
    };
    const entry written{"-A",
                        text(),
                        text(),
                        text(),
                        {{*rc::gen::inRange<std::int64_t>(1, 9'999'999), *rc::gen::element("EUR", "JPY", "KWD")}},
                        7,
                        {{.options = {{{"size", text()}}}}}};
    const auto decimal = *rc::gen::element('.', ',');
    const auto csv = to_csv({written}, decimal);
    for (const auto& row : read_csv_part(csv, decimal == ',' ? ';' : ',', 1).rows)
      for (const auto& cell : row.cells) RC_ASSERT(cell.find_first_of("=+-@\t") != 0U);
    const auto lines = read_in_chunks(csv, {});
    RC_ASSERT(lines && lines->size() == 1 && !lines->front().fault);
    auto read = lines->front().row.entry;
    read.details = {.options = read.details->options};
    RC_ASSERT(read == written);
  }));
}

TEST_CASE("reader: any bytes behind a header are read or refused alike, whole and in chunks") {
  CHECK(rc::check([] {
    const auto file = "sku,name,price,publishedFrom\n" +
                      *rc::gen::container<std::string>(rc::gen::elementOf("a1,,.\"\r\n\n \xc3\xa4"s));
    const begin settings{.locale = "de", .encoding = "windows-1252", .currency = "EUR"};
    const auto padded = std::string(300, ' ') + file;
    RC_ASSERT(told(padded, settings, *rc::gen::inRange<std::size_t>(1, 20)) == told(padded, settings));
  }));
}

}  // namespace bv::catalogue::sheets
