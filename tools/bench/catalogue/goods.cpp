#include "tools/bench/catalogue/goods.hpp"

#include <fmt/format.h>

#include <array>

#include "base/hash.hpp"

namespace bv::bench::goods {
namespace {

constexpr std::array sizes{"S", "M", "L", "XL"};
constexpr std::array colours{"red", "green", "blue", "black", "white", "grey", "yellow", "brown"};
constexpr std::array sorts{"name", "price", "createdAt"};

class lots {
 public:
  lots(std::uint64_t seed, std::uint64_t of) : state_(hash64(fmt::format("{}/{}", seed, of))) {}

  std::uint64_t below(std::uint64_t end) {
    state_ = state_ * 6364136223846793005U + 1442695040888963407U;  // Knuth's MMIX
    return (state_ >> 33) % end;
  }

  std::string word() {
    constexpr std::string_view consonants = "bdfgklmnprtvwz", vowels = "aeiou";
    std::string made;
    for (auto number = below(1 + below(1 + below(5'000))) * 37; made.size() < 6;
         number /= consonants.size() * vowels.size())
      made += {consonants[number % consonants.size()], vowels[number / consonants.size() % vowels.size()]};
    return made;
  }

  std::string words(int count) { return count == 1 ? word() : words(count - 1).append(" ").append(word()); }

 private:
  std::uint64_t state_;
};

}  // namespace

std::string as_csv(std::uint64_t count, std::uint64_t seed) {
  std::string csv =
      "sku;name;description;category;price;initialStock;family;option:size;option:colour;text:brand;text:material;"
      "number:litres;yesNo:gift\r\n";
  for (std::uint64_t number = 0; number < count; ++number) {
    const auto family = number / variants_of_family, variant = number % variants_of_family;
    lots drawn(seed, family);
    const auto name = drawn.words(3), description = drawn.words(13);
    const auto kind = drawn.below(1'000'000'000), cents = 100 + drawn.below(50'000) + 50 * variant;
    csv += fmt::format("G-{};{};{};Aisle{} > Shelf{};{},{:02} €;10;F-{};{};{};brand{};material{};{},5;{}\r\n", number,
                       name, description, kind % 10, kind / 10 % 10, cents / 100, cents % 100, family, sizes[variant],
                       colours[(kind / 100 + variant) % colours.size()], kind / 1'000 % 200, kind / 200'000 % 20,
                       kind / 4'000'000 % 50, kind % 7 == 0 ? "ja" : "nein");
  }
  return csv;
}

std::string search(std::uint64_t nth, std::uint64_t seed) {
  lots drawn(~seed, nth);
  auto query = fmt::format("sort={}", sorts[drawn.below(sorts.size())]);
  if (drawn.below(2) == 0) query += "&order=desc";
  if (drawn.below(2) == 0) query += "&text=" + drawn.word().substr(0, 2 + nth % 5);
  if (drawn.below(2) == 0) query += fmt::format("&category=Aisle{}", drawn.below(10));
  if (drawn.below(2) == 0) query += fmt::format("&filter=colour:{}", colours[drawn.below(colours.size())]);
  if (drawn.below(4) == 0) query += fmt::format("&filter=litres:{}..", drawn.below(50));
  if (drawn.below(4) == 0) query += fmt::format("&maxPrice={}", 100 + drawn.below(50'000));
  return query;
}

}  // namespace bv::bench::goods
