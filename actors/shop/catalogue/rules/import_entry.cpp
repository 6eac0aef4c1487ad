#include "actors/shop/catalogue/rules/import_entry.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::catalogue::product_import {
namespace {

using product_details = commerce::product::details;

/// Parts of the patterns of the product contract. The first one that a message contains applies.
constexpr std::array<std::pair<std::string_view, std::string_view>, 4> pattern_meanings{
    {{"\\x1f:]", "must not contain a colon, a tab, a line break or another control character"},
     {"\\x1f]", "must not contain a tab, a line break or another control character"},
     {"[A-Za-z0-9._-]", "may contain only the letters A to Z, digits, dots, underscores and hyphens"},
     {"(un)?tracked", "must be tracked or untracked"}}};

template <class Element, class IsEmpty>
void drop_needless_removals(product_details& given, const commerce::product::state& known,
                            std::optional<std::vector<Element>> product_details::*list, std::string Element::*key,
                            IsEmpty is_empty) {
  auto& elements = given.*list;
  if (!elements || elements->empty()) return;
  const auto held = commerce::all_of(known.details, list);
  std::erase_if(*elements, [&](const Element& element) {
    return is_empty(element) && std::ranges::none_of(held, [&](const Element& other) {
             return common::folded(other.*key) == common::folded(element.*key);
           });
  });
  if (elements->empty()) elements.reset();  // an empty list would remove everything
}

}  // namespace

result<void> check_entry(commerce::product::entry& entry, const commerce::product::state& known) {
  using commerce::product::attribute, commerce::product::option, commerce::product::translation;
  auto valid = validate(entry);
  if (valid || valid.error().code != "too_long" || !entry.details) return valid;
  auto& given = *entry.details;
  const auto has_no_value = [](const auto& element) { return element.value.empty(); };
  drop_needless_removals(given, known, &product_details::options, &option::name, has_no_value);
  drop_needless_removals(given, known, &product_details::attributes, &attribute::name, has_no_value);
  drop_needless_removals(given, known, &product_details::prices, &common::money::currency,
                         [](const common::money& price) { return price.minor == 0; });
  drop_needless_removals(given, known, &product_details::translations, &translation::language,
                         [](const translation& texts) {
                           return texts.name.value_or("").empty() && texts.description.value_or("").empty();
                         });
  return validate(entry);
}

error in_plain_words(error fault) {
  if (fault.code != "pattern_mismatch") return fault;
  const auto* const meaning = std::ranges::find_if(
      pattern_meanings, [&](const auto& pair) { return fault.message.find(pair.first) != std::string::npos; });
  if (meaning != pattern_meanings.end()) fault.message = meaning->second;
  return fault;
}

}  // namespace bv::catalogue::product_import
