#include "protocols/graphql/contracts/pages.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <charconv>

#include "base/hash.hpp"
#include "base/schema/json/json_field.hpp"
#include "base/schema/json/json_values.hpp"
#include "base/schema/wire_layout.hpp"

namespace bv::graphql {
namespace {

/// Of a query that names no longest page.
constexpr std::int64_t longest_page_assumed = 1000;

}  // namespace

std::optional<paging> paging::of(const schema::query_contract& query) {
  const auto &asked = query.parameters(), &answer = query.answer();
  const paging found{asked.find_shown("limit"), answer.find_shown("items"), answer.find_shown("nextCursor")};
  const auto* const cursor = asked.find_shown("cursor");
  if (!found.limit || !found.items || !found.next || !cursor || asked.find("first") || asked.find("after"))
    return std::nullopt;
  const bool fits = is_integer(found.limit->of) && found.items->of == schema::kind::list && found.items->structure &&
                    found.next->of == schema::kind::text && cursor->of == schema::kind::text;
  return fits ? std::optional(found) : std::nullopt;
}

result<window> window::after(const paging& in, std::string_view cursor, std::optional<std::int64_t> first) {
  window made;
  made.in_ = in;
  made.first_ = first.value_or(static_cast<std::int64_t>(in.limit->default_bits));
  const schema::json_node said{.of = schema::json_node::type::integer, .integer = made.first_};
  if (const auto fits = read_inline(*in.limit, in.limit->of, said); !fits)
    return failure(schema::inside(fits.error(), "first"));
  const auto takes = [&cursor](auto& number) {
    const auto [end, fault] = std::from_chars(cursor.data(), cursor.data() + cursor.size(), number, 16);
    cursor.remove_prefix(static_cast<std::size_t>(end - cursor.data()));
    return fault == std::errc{} && cursor.starts_with('.') && (cursor.remove_prefix(1), true);
  };
  if (cursor.starts_with('~')) {
    cursor.remove_prefix(1);
    if (auto& row = made.behind_.emplace(); !takes(row.index) || !takes(row.name))
      return failure(error_kind::invalid, "cursor_invalid", "the cursor was not returned by this list", "after");
  }
  made.page_cursor_ = cursor;
  return made;
}

std::int64_t window::page_limit() const {
  return behind_ ? in_.limit->bounds.max.value_or(longest_page_assumed) : first_;
}

capnp::List<capnp::AnyStruct>::Reader window::rows(capnp::AnyStruct::Reader page) const {
  return schema::structs_of(pointer_of(page, *in_.items));
}

/// A row is called by its `id`, or else by its first field.
std::uint64_t window::name_of(capnp::AnyStruct::Reader row) const {
  const auto& type = *in_.items->structure;
  if (type.is_union() || type.fields().empty()) return 0;
  const auto* const id = type.find_shown("id");
  std::string name;
  append_field_json(name, id ? *id : type.fields().front(), row, schema::instants::exact);
  return hash64(name) >> 32;
}

window::range window::shown(capnp::AnyStruct::Reader page) const {
  const auto all = rows(page);
  if (!behind_) return {0, all.size()};
  // If it is gone, the next has taken its place. Of several that are called alike, the nearest is meant.
  std::size_t begin = std::min<std::size_t>(behind_->index, all.size()), nearest = SIZE_MAX;
  for (unsigned i = 0; i < all.size(); ++i) {
    const auto distance = i > behind_->index ? i - behind_->index : behind_->index - i;
    if (distance < nearest && name_of(all[i]) == behind_->name) nearest = distance, begin = i + 1;
  }
  return {begin, std::min<std::size_t>(all.size(), begin + static_cast<std::size_t>(first_))};
}

std::string window::cursor_of(capnp::AnyStruct::Reader page, std::size_t row) const {
  const auto all = rows(page);
  if (const auto next = read_text(page, *in_.next); row + 1 == all.size() && !next.empty()) return std::string(next);
  return fmt::format("~{:x}.{:x}.{}", row, name_of(all[static_cast<unsigned>(row)]), page_cursor_);
}

std::string window::start_cursor(capnp::AnyStruct::Reader page) const {
  const auto [begin, end] = shown(page);
  return begin < end ? cursor_of(page, begin) : std::string();
}

/// A page without rows may have one behind it.
std::string window::end_cursor(capnp::AnyStruct::Reader page) const {
  const auto [begin, end] = shown(page);
  return begin < end ? cursor_of(page, end - 1) : std::string(read_text(page, *in_.next));
}

bool window::has_next(capnp::AnyStruct::Reader page) const {
  return shown(page).end < rows(page).size() || !read_text(page, *in_.next).empty();
}

}  // namespace bv::graphql
