#include <fmt/core.h>

#include <algorithm>
#include <bitvelocity/rows.hpp>

#include "base/signature.hpp"
#include "runtime/common/listing.hpp"

namespace bv {
namespace {

constexpr char view_cursor_mark = 'v';

common::index_range index_range_of(bytes tenant_prefix, const key_range& range) {
  common::index_range index{.prefix = std::move(tenant_prefix), .descending = range.descending};
  if (range.descending)
    index.last = range.after;
  else if (!range.after.empty())
    index.first = range.after + '\0';
  return index;
}

}  // namespace

std::string join_key(std::initializer_list<std::string_view> parts) {
  std::string key;
  for (const auto part : parts) key.append(part).append("/");
  if (!key.empty()) key.pop_back();
  return key;
}

std::string sortable(std::uint64_t number) { return fmt::format("{:016x}", number); }

std::string sortable(timestamp time) {
  constexpr auto sign_bit = std::uint64_t{1} << 63U;
  return sortable(static_cast<std::uint64_t>(time.ns) ^ sign_bit);
}

std::string encode_cursor(std::string_view position) { return common::to_cursor(view_cursor_mark, position); }
result<std::string> decode_cursor(std::string_view cursor) { return common::from_cursor(view_cursor_mark, cursor); }
tl::unexpected<error> invalid_cursor() { return failure(decode_cursor("").error()); }

std::string_view table::principal() const { return signature::of(principal_).principal; }
bool table::has_scope(std::string_view scope) const { return request_ != nullptr && request_->has_scope(scope); }
timestamp table::now() const { return request_ != nullptr ? request_->now : timestamp{}; }
std::string table::plain(std::string_view text) const {
  return request_ != nullptr ? request_->plain(text) : std::string(text);
}

result<std::optional<std::string>> table::read_page(const key_range& range, const std::optional<std::string>& cursor,
                                                    std::size_t limit, const visitor& take) const {
  return common::fill_page(all_, index_range_of(rows::key_in(tenant_, range.prefix), range), view_cursor_mark, cursor,
                           std::clamp<std::size_t>(limit, 1, common::rows_per_request_max),
                           [&](const common::index_entry& entry) { return take(entry.place, entry.value); });
}

result<void> table::read_range(const key_range& range, std::size_t count_max, const visitor& visit) const {
  // Rows are copied in growing chunks: `visit` runs outside the store's scan, and an early stop wastes little.
  constexpr std::size_t chunk_rows_min = 8, chunk_rows_max = 256;
  const auto index = index_range_of(rows::key_in(tenant_, range.prefix), range);
  std::optional<bytes> last;
  for (auto chunk = chunk_rows_min; count_max > 0; chunk = std::min(4 * chunk, chunk_rows_max)) {
    const auto wanted = std::min(chunk, count_max);
    BV_ASSIGN(const auto entries, common::read_index(all_, index, last, wanted));
    for (const auto& entry : entries) {
      BV_ASSIGN(const bool more, visit(entry.place, entry.value));
      if (!more) return {};
    }
    if (entries.size() < wanted) break;
    count_max -= wanted;
    last = entries.back().place;
  }
  return {};
}

std::vector<runtime::active_signal> table::active_signals(const schema::aggregate_contract& contract,
                                                          std::size_t ordinal, std::string_view id) const {
  const auto entity = entity_key::make(tenant_, contract.name(), id);
  if (!entity || request_ == nullptr || !request_->signals) return {};
  return request_->signals(*entity, contract.commands()[ordinal].name);
}

}  // namespace bv
