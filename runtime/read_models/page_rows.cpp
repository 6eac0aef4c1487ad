#include "runtime/read_models/page_rows.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/mutation.hpp"

namespace bv::runtime {

void page_rows::begin_event(std::size_t payload_bytes) {
  payload_bytes_ = payload_bytes;
  read_bytes_ = 0;
}

void page_rows::commit() {
  committed_.commit(changes_, decoded_bytes_);
  discard();
}

void page_rows::discard() {
  changes_.clear();
  decoded_bytes_ = 0;
}

const row_value* page_rows::find(bytes_view key) const {
  const auto found = changes_.find(key);
  return found == changes_.end() ? nullptr : &found->second.value;
}

changed_rows::iterator page_rows::find_or_add(bytes_view key, bool is_new) {
  // A new row is rarely here already, so one lookup is enough for it.
  if (const auto found = is_new ? changes_.end() : changes_.find(key); found != changes_.end()) return found;
  return changes_.try_emplace(copy_key_to(memory_, key), changed_row{.value = {}, .is_new = is_new}).first;
}

result<std::optional<bytes>> page_rows::get(bytes_view key) const {
  const auto* const changed = find(key);
  std::optional<bytes> row;
  if (changed) {
    // Not cached_bytes(), because a later event of this page may change the row in place.
    row = changed->decoded ? std::optional(changed->decoded->to_bytes()) : changed->encoded;
  } else {
    BV_ASSIGN(row, committed_.get(key));
  }
  if (row) read_bytes_ += row->size();
  return row;
}

result<void> page_rows::scan(bytes_view from, bytes_view until, bool reverse,
                             const std::function<bool(bytes_view, bytes_view)>& visit) const {
  const auto precedes = [reverse](bytes_view left, bytes_view right) { return reverse ? left > right : left < right; };
  std::vector<bytes_view> changed_keys;
  for (const auto& change : changes_)
    if (change.first >= from && (until.empty() || change.first < until)) changed_keys.push_back(change.first);
  std::ranges::sort(changed_keys, precedes);
  auto next = changed_keys.begin();
  bool continues = true;
  const auto visit_next_change = [&] {
    const auto key = *next++;
    const auto& row = *find(key);
    if (!row.is_removal()) continues = row.decoded ? visit(key, row.decoded->to_bytes()) : visit(key, *row.encoded);
  };
  BV_TRY(committed_.scan(from, until, reverse, [&](bytes_view key, bytes_view value) {
    while (continues && next != changed_keys.end() && precedes(*next, key)) visit_next_change();
    if (continues && next != changed_keys.end() && *next == key)
      visit_next_change();
    else if (continues)
      continues = visit(key, value);
    return continues;
  }));
  while (continues && next != changed_keys.end()) visit_next_change();
  return {};
}

projection_rows::kept_row page_rows::find_decoded(bytes_view key) const {
  if (const auto* const changed = find(key); changed && !mutated("decoded-row-from-before-page"))
    return {changed->decoded, true};
  const auto* const value = committed_.find(key);
  return {value ? value->decoded : nullptr, false};
}

void page_rows::put(bytes key, bytes value) { find_or_add(key)->second.value = {.encoded = std::move(value)}; }

void page_rows::insert(bytes_view key, bytes_view value) {
  find_or_add(key, true)->second.value = {.encoded = bytes(value)};
}

/// A decoded row consists of what the handler has read and of what the event has added.
void page_rows::put_decoded(bytes_view key, const std::shared_ptr<decoded_row>& row) {
  decoded_bytes_ += std::exchange(read_bytes_, 0) + payload_bytes_;
  find_or_add(key)->second.value = {.decoded = row};
}

void page_rows::remove(bytes key) {
  const auto position = find_or_add(key);
  if (position->second.is_new)
    changes_.erase(position);
  else
    position->second.value = {};
}

}  // namespace bv::runtime
