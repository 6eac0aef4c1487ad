#include "actors/runtime/read_models/page_rows.hpp"

#include <utility>

#include "base/mutation.hpp"

namespace bv::runtime {

void page_rows::begin_event(std::size_t payload_bytes) {
  payload_bytes_ = payload_bytes;
  read_bytes_ = 0;
}

void page_rows::commit() { committed_.commit(std::exchange(changes_, {}), std::exchange(decoded_bytes_, 0)); }

void page_rows::discard() {
  changes_.clear();
  decoded_bytes_ = 0;
}

const row_value* page_rows::find(bytes_view key) const {
  const auto found = changes_.find(key);
  return found == changes_.end() ? nullptr : &found->second.value;
}

result<std::optional<bytes>> page_rows::get(bytes_view key) const {
  const auto* const changed = find(key);
  auto row = changed ? result<std::optional<bytes>>(changed->read()) : committed_.get(key);
  if (row && *row) read_bytes_ += (*row)->size();
  return row;
}

const decoded_row* page_rows::find_decoded(bytes_view key) const {
  const auto* value = mutated("decoded-row-from-before-page") ? nullptr : find(key);
  if (!value) value = committed_.find(key);
  return value ? value->decoded.get() : nullptr;
}

void page_rows::put(bytes key, bytes value) { changes_[std::move(key)].value = {.encoded = std::move(value)}; }

void page_rows::insert(bytes key, bytes value) {
  const auto [position, is_first_change] = changes_.try_emplace(std::move(key));
  if (is_first_change) position->second.is_new = true;
  position->second.value = {.encoded = std::move(value)};
}

/// A decoded row consists of what the handler has read and of what the event has added.
void page_rows::put_decoded(bytes key, const std::shared_ptr<const decoded_row>& row) {
  decoded_bytes_ += std::exchange(read_bytes_, 0) + payload_bytes_;
  changes_[std::move(key)].value = {.decoded = row};
}

void page_rows::remove(bytes key) {
  const auto position = changes_.try_emplace(std::move(key)).first;
  if (position->second.is_new)
    changes_.erase(position);
  else
    position->second.value = {};
}

}  // namespace bv::runtime
