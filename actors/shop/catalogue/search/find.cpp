// One pass over all families: each is counted, and is offered to the page by its variant that fits and comes first.

#include <algorithm>
#include <bitvelocity/toolkit/language.hpp>
#include <bitvelocity/toolkit/listing.hpp>
#include <charconv>

#include "actors/shop/catalogue/search/tally.hpp"

namespace bv::catalogue::search {
namespace {

using browse::search_sort;

/// Where an item stands in the order that was asked for.
struct place {
  std::int64_t number = 0;
  std::string_view name, id;
  std::uint32_t family = none;
};

/// Keeps the first items of those that it is offered.
class page_of {
 public:
  page_of(const index& in, const browse::search_catalogue& query)
      : in_(in), sort_(query.sort), descending_(query.order == browse::search_order::desc), limit_(query.limit) {
    for (const auto& language : in.languages)
      fit_.push_back(common::language_fit(language, query.language.value_or("")));
  }

  result<void> begin_after(std::string_view cursor) {
    BV_ASSIGN(cursor_, common::from_cursor(cursor_mark(), cursor));
    const std::string_view text = cursor_;
    const auto name = text.find('\0'), id = text.rfind('\0');
    place after;
    if (name == id || std::from_chars(text.data(), text.data() + name, after.number).ec != std::errc())
      return browse::malformed("cursor_invalid", "the cursor was not returned by this search", "cursor");
    after_ = {after.number, text.substr(name + 1, id - name - 1), text.substr(id + 1)};
    return {};
  }

  [[nodiscard]] place place_of(const index::item& one, std::int64_t price) const {
    const auto id = one.id.in(in_.texts);
    if (sort_ != search_sort::name) return {sort_ == search_sort::price ? price : one.created_at.ns, {}, id};
    const auto names = one.names.in(in_.names);
    const auto* best = &names.front();
    for (const auto& other : names.subspan(1))
      if (fit_[other.language] > fit_[best->language]) best = &other;
    return {0, best->key.in(in_.texts), id};
  }

  [[nodiscard]] bool before(const place& a, const place& b) const {
    if (a.number != b.number) return (a.number < b.number) != descending_;
    auto order = a.name.compare(b.name);
    if (order == 0) order = a.id.compare(b.id);
    return descending_ ? order > 0 : order < 0;
  }

  /// Sorting now and then costs the same in whatever order they come; a heap would not.
  void offer(const place& one) {
    if ((beyond_ && !before(one, *beyond_)) || (after_ && !before(*after_, one))) return;
    kept_.push_back(one);
    if (kept_.size() == limit_ + slack) cut();
  }

  /// Sets the cursor, and returns the families of the page in order.
  std::vector<std::uint32_t> tell(found& into) {
    if (kept_.size() > limit_) cut();
    std::ranges::sort(kept_, [&](const place& a, const place& b) { return before(a, b); });
    std::vector<std::uint32_t> families;
    for (const auto& one : kept_) families.push_back(one.family);
    if (!beyond_ || kept_.empty()) return families;
    const auto& last = kept_.back();
    into.page.next_cursor =
        common::to_cursor(cursor_mark(), std::to_string(last.number) + '\0' + bytes(last.name) + '\0' + bytes(last.id));
    return families;
  }

  /// Creation times are not shown, so any variant can stand for its family in that order.
  [[nodiscard]] bool sort_equally(const place& a, const place& b) const {
    return sort_ == search_sort::created_at || (a.number == b.number && a.name == b.name);
  }

 private:
  static constexpr std::size_t slack = 256;

  [[nodiscard]] char cursor_mark() const {
    return static_cast<char>((descending_ ? 'U' : 'u') + static_cast<int>(sort_));
  }

  void cut() {
    const auto end = kept_.begin() + static_cast<std::ptrdiff_t>(limit_);
    std::nth_element(kept_.begin(), end, kept_.end(), [&](const place& a, const place& b) { return before(a, b); });
    beyond_ = *end;
    kept_.erase(end, kept_.end());
  }

  const index& in_;
  const search_sort sort_;
  const bool descending_;
  const std::size_t limit_;
  std::vector<std::size_t> fit_;  ///< by language
  bytes cursor_;                  ///< what `after_` points into
  std::optional<place> after_, beyond_;
  std::vector<place> kept_;
};

std::vector<matching_variant> matching_variants(const index& in, std::uint32_t family, const conditions& asked,
                                                const page_of& page, timestamp now) {
  constexpr std::size_t variants_tried_max = 250;
  std::vector<place> places;
  for (auto number = in.families[family]; number != none; number = in.items[number].sibling) {
    const auto& item = in.items[number];
    const auto* price = item.due <= now && asked.has_words(number) ? asked.price_of(number) : nullptr;
    if (price && asked.missed_by(item, price->minor) == 0) places.push_back(page.place_of(item, price->minor));
  }
  std::ranges::sort(places, [&](const place& a, const place& b) { return page.before(a, b); });
  places.resize(std::min(places.size(), variants_tried_max));
  std::vector<matching_variant> variants;
  for (const auto& variant : places)
    variants.push_back({std::string(variant.id), page.sort_equally(variant, places[0])});
  return variants;
}

}  // namespace

result<found> find(const index& in, const browse::search_catalogue& query, timestamp now,
                   const commerce::sale_prices& sales) {
  BV_ASSIGN(const auto asked, conditions::of(in, query, sales));
  page_of page(in, query);
  if (query.cursor && !query.cursor->empty()) BV_TRY(page.begin_after(*query.cursor));
  tally counts(in, asked);
  found all;
  for (std::uint32_t family = 0; family < in.families.size(); ++family) {
    std::optional<place> first;
    for (auto number = in.families[family]; number != none; number = in.items[number].sibling) {
      const auto& one = in.items[number];
      const auto* price = one.due <= now && asked.has_words(number) ? asked.price_of(number) : nullptr;
      if (!price) continue;
      const auto missed = asked.missed_by(one, price->minor);
      if ((missed & (missed - 1)) != 0) continue;  // by more than one
      counts.count(family, one, price->minor, missed);
      if (missed != 0) continue;
      const auto here = page.place_of(one, price->minor);
      if (!first || page.before(here, *first)) first = here;
    }
    if (!first) continue;
    ++all.page.total;
    first->family = family;
    page.offer(*first);
  }
  counts.tell(all.page);
  for (const auto family : page.tell(all)) all.families.push_back(matching_variants(in, family, asked, page, now));
  return all;
}

}  // namespace bv::catalogue::search
