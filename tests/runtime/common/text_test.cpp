#include "runtime/common/text.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace common_tests {

using namespace bv::common;

namespace {

using words = std::vector<std::string>;

/// Whether somebody who types `search` finds a text.
bool finds(std::string_view search, std::string_view text) {
  const auto has = words_to_find(text);
  return std::ranges::all_of(words_searched(search), [&](const searched_word& one) {
    return std::ranges::any_of(has, [&](const std::string& word) {
      return word.starts_with(one.beginning) || std::ranges::find(one.whole, word) != one.whole.end();
    });
  });
}

bool in_order(const words& names) {
  return std::ranges::is_sorted(names, {}, [](const std::string& name) { return sort_key(name); });
}

}  // namespace

TEST_CASE("text: case and accents don't matter, in all alphabets, composed or not") {
  CHECK(folded("Enamel MUG") == "enamel mug");
  CHECK(folded("ÄÖÜ Éß×") == "aou ess×");
  CHECK(folded("P\u00e2t\u00e9") == "pate");
  CHECK(folded("Pa\u0302te\u0301") == "pate");
  CHECK(folded("ΆΩ") == "αω");
  CHECK(folded("МОСКВА Ёж") == folded("москва еж"));
  CHECK(folded("Smørrebrød Łódź") == "smorrebrod lodz");
  CHECK(folded("ＭＵＧ") == "mug");
  CHECK(folded("漢字") == "漢字");
}

TEST_CASE("text: marks that are letters stay") {
  CHECK(folded("がか") == "がか");
  CHECK(folded("กุ้ง") != folded("กง"));
  CHECK(folded("한글") == "한글");
}

TEST_CASE("text: composed and decomposed are one") {
  CHECK(composed("Ku\u0308che") == "K\u00fcche");
  CHECK(composed("K\u00fcche") == "K\u00fcche");
}

TEST_CASE("text: names are sorted as people sort them") {
  CHECK(in_order({"eclair", "Éclair", "Edge", "émile", "zebra", "Жук"}));
  CHECK(in_order({"apron", "Desk lamp", "Émile's bowl", "Enamel mug", "Stoneware mug"}));
  CHECK(sort_key("anything").find('\0') == std::string::npos);
  CHECK(sort_key(std::string(1'000, 'a')).size() <= sort_key_size_bytes_max);
  CHECK(in_order({std::string(999, 'a'), "b"}));
}

TEST_CASE("text: a search finds plurals by singulars and the other way round") {
  for (const auto& [one, many] : std::vector<std::pair<std::string, std::string>>{{"mug", "mugs"},
                                                                                  {"berry", "berries"},
                                                                                  {"movie", "movies"},
                                                                                  {"box", "boxes"},
                                                                                  {"glass", "glasses"},
                                                                                  {"knife", "knives"},
                                                                                  {"shelf", "shelves"},
                                                                                  {"cache", "caches"},
                                                                                  {"dish", "dishes"}}) {
    CAPTURE(one);
    CHECK(finds(one, "Our " + many));
    CHECK(finds(many, "Our " + one));
  }
  CHECK_FALSE(finds("lens", "length"));
  CHECK_FALSE(finds("buses", "bust"));
}

TEST_CASE("text: an apostrophe is one however it is typed, and need not be typed") {
  for (const auto* text : {"Chef's knife", "Chef’s knife"})
    for (const auto* search : {"chef's", "chef’s", "chefs", "chef", "chefs knives"}) {
      CAPTURE(text);
      CAPTURE(search);
      CHECK(finds(search, text));
    }
  CHECK(finds("eau", "Verre à l’eau"));
  CHECK(finds("'mug'", "mug"));
}

TEST_CASE("text: words are runs of letters and digits, each once") {
  CHECK(words_to_find("The mug, the BIG mug—2!") == words{"2", "big", "mug", "the"});
  CHECK(words_to_find(" .,- “” ").empty());
  CHECK(words_searched("mug MUG Múg").size() == 1);
  CHECK(finds("☕", "Coffee ☕"));
}

TEST_CASE("text: long words and long texts are cut") {
  CHECK(words_to_find(std::string(100, 'a')) == words{std::string(word_size_bytes_max, 'a')});
  std::string text;
  for (int i = 0; i < 2'000; ++i) text += std::to_string(i) + " ";
  CHECK(words_to_find(text).size() == words_per_text_max);
}

TEST_CASE("text: its beginning is cut between characters") {
  CHECK(beginning_of("éé漢字", 3) == "éé漢");
  CHECK(beginning_of("éé", 2) == "éé");
  CHECK(beginning_of("abc", 0).empty());
}

TEST_CASE("text: what is no UTF-8 does no harm") {
  CHECK(folded("\xff") == "\ufffd");
  CHECK(words_to_find("\xc3 mug\xff").size() >= 1);
}

}  // namespace common_tests
