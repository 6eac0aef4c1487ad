#include "runtime/shard_rows/tagged_rows.hpp"

#include <utility>

#include "base/assert.hpp"
#include "base/hex.hpp"
#include "runtime/shard_of.hpp"
#include "storage/coding.hpp"

namespace bv::runtime {
namespace {

constexpr std::size_t tag_size_bytes = 2;

class tagged_decoded_row final : public decoded_row {
 public:
  tagged_decoded_row(std::shared_ptr<decoded_row> untagged, std::uint16_t writer)
      : row(std::move(untagged)), shard(writer) {}

  [[nodiscard]] bytes to_bytes() const override {
    auto value = row->to_bytes();
    storage::put_key16(value, shard);
    return value;
  }
  [[nodiscard]] std::size_t size_bytes() const override { return sizeof(*this) + row->size_bytes(); }

  const std::shared_ptr<decoded_row> row;
  const std::uint16_t shard;
};

std::string printable_row_key(bytes_view key) {
  constexpr std::size_t shown_bytes_max = 200;
  std::string text;
  for (const char byte : key.substr(0, shown_bytes_max))
    if (byte >= ' ' && byte <= '~')
      text += byte;
    else
      append_hex(text.append("\\x"), bytes_view(&byte, 1));
  return text;
}

std::uint16_t shard_of_owner(const row_owner& owner, std::size_t shard_count) {
  return shard_of_address(owner.entity, shard_count).value;
}

}  // namespace

tagged_value split_tag(bytes_view stored) {
  BV_ASSERT(stored.size() >= tag_size_bytes, "a row of a tagged table has no tag");
  const auto size = stored.size() - tag_size_bytes;
  return {stored.substr(0, size), storage::decoder(stored.substr(size)).key16()};
}

std::optional<std::uint16_t> shard_of_key(const per_shard_rows& layout, bytes_view key, std::size_t shard_count) {
  if (key.starts_with(computed_key_prefix)) key.remove_prefix(computed_key_prefix.size());
  const auto owner = layout.owner_of ? layout.owner_of(key) : std::nullopt;
  return owner ? std::optional(shard_of_owner(*owner, shard_count)) : std::nullopt;
}

std::optional<std::uint16_t> shard_of_range(const per_shard_rows& layout, bytes_view from, bytes_view until,
                                            std::size_t shard_count) {
  const auto owner = layout.owner_of ? layout.owner_of(from) : std::nullopt;
  if (!owner || owner->prefix_size == 0 || until.empty()) return std::nullopt;
  bytes after_prefix(from.substr(0, owner->prefix_size));
  ++after_prefix.back();
  return until <= after_prefix ? std::optional(shard_of_owner(*owner, shard_count)) : std::nullopt;
}

void tagged_rows::begin(storage::shard_id shard) {
  shard_ = shard.value;
  storage::put_key16(suffix_.assign(1, shard_suffix_mark), shard.value);
  fault_.reset();
}

result<void> tagged_rows::check() const { return fault_ ? failure(*fault_) : result<void>(); }

void tagged_rows::check_shard(bytes_view key, std::optional<std::uint16_t> owner) const {
  if (!shard_ || !owner || owner == shard_ || fault_) return;
  fault_ = error{error_kind::internal, "row_of_other_shard",
                 "the read model is per shard, but an event of shard " + std::to_string(*shard_) + " uses the row '" +
                     printable_row_key(key) + "', which belongs to shard " + std::to_string(*owner) +
                     "; put the ID of the event's entity into the key, or make the read model global"};
}

void tagged_rows::check_write(bytes_view key) const {
  BV_ASSERT(shard_.has_value(), "a tagged row was written outside of an event");
  if (!layout_.is_checked) return;
  if (const auto owner = shard_of_key(layout_, key, shard_count_)) return check_shard(key, owner);
  if (const auto row = get(key); !row && !fault_) fault_ = row.error();
}

result<std::optional<bytes>> tagged_rows::get(bytes_view key) const {
  if (layout_.is_checked) check_shard(key, shard_of_key(layout_, key, shard_count_));
  BV_ASSIGN(auto row, stored_.get(key));
  if (!row || is_runtime_key(key)) return row;
  const auto tagged = split_tag(*row);
  check_shard(key, tagged.shard);
  row->resize(tagged.value.size());
  return row;
}

void tagged_rows::put(bytes key, bytes value) {
  check_write(key);
  value.append(tag());
  stored_.put(std::move(key), std::move(value));
}

void tagged_rows::remove(bytes key) {
  check_write(key);
  stored_.remove(std::move(key));
}

result<void> tagged_rows::scan(bytes_view from, bytes_view until, bool reverse,
                               const std::function<bool(bytes_view, bytes_view)>& visit) const {
  return stored_.scan(from, until, reverse, [&](bytes_view key, bytes_view stored) {
    if (is_runtime_key(key)) return true;
    const auto tagged = split_tag(stored);
    check_shard(key, tagged.shard);
    return visit(key, tagged.value);
  });
}

void tagged_rows::insert(bytes_view key, bytes_view value) {
  check_write(key);
  stored_.insert(key, bytes(value).append(tag()));
}

void tagged_rows::put_decoded(bytes_view key, const std::shared_ptr<decoded_row>& row) {
  check_write(key);
  stored_.put_decoded(key, std::make_shared<tagged_decoded_row>(row, shard_.value_or(0)));
}

projection_rows::kept_row tagged_rows::find_decoded(bytes_view key) const {
  const auto kept = stored_.find_decoded(key);
  const auto* const tagged = dynamic_cast<const tagged_decoded_row*>(kept.row.get());
  if (tagged == nullptr) return {};
  check_shard(key, tagged->shard);
  return {tagged->row, kept.is_uncommitted};
}

}  // namespace bv::runtime
