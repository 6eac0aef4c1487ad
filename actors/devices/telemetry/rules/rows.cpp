#include "actors/devices/telemetry/rules/rows.hpp"

namespace bv::telemetry {
namespace {

bytes with_number(bytes key, std::int64_t number) {
  storage::put_key32(key, static_cast<std::uint32_t>(number));
  return key;
}

}  // namespace

bytes partition_row::encoded() const {
  bytes row;
  storage::put_varint(row, seals);
  storage::put_varint(row, open_page);
  for (const auto& kind : all_tiers)
    for (const auto number : {horizons.*kind.horizon_ms, windows[kind.index].first, windows[kind.index].end})
      storage::put_varint(row, static_cast<std::uint64_t>(number));
  return row;
}

partition_row partition_row::from(const std::optional<bytes>& row) {
  partition_row decoded;
  if (!row) return decoded;
  storage::decoder in(*row);
  decoded.seals = in.varint();
  decoded.open_page = static_cast<std::uint32_t>(in.varint());
  for (const auto& kind : all_tiers)
    for (auto* number :
         {&(decoded.horizons.*kind.horizon_ms), &decoded.windows[kind.index].first, &decoded.windows[kind.index].end})
      *number = static_cast<std::int64_t>(in.varint());
  return decoded;
}

row_keys::row_keys(const entity_key& partition)
    : prefix_(bytes(partition.tenant()).append("/").append(partition.id()).append("/")) {}

bytes row_keys::blocks(const tier& kind, std::uint32_t series, std::int64_t window) const {
  return with_number(with_number(kind.letter + prefix_, series), window);
}
bytes row_keys::expiry(const tier& kind, std::int64_t window) const {
  return with_number('x' + prefix_ + kind.letter, window);
}
bytes row_keys::open_page(std::uint32_t page) const { return with_number('o' + prefix_, page); }
bytes row_keys::unfinished(std::uint16_t ordinal) const { return with_number('u' + prefix_, ordinal); }
bytes row_keys::series(std::string_view device, std::string_view name) const {
  return ('n' + prefix_).append(device).append("/").append(name);
}
bytes row_keys::rejection(std::string_view device, std::string_view code) const {
  return ('r' + prefix_).append(device).append("/").append(code);
}
bytes row_keys::partition() const { return 'z' + prefix_; }

}  // namespace bv::telemetry
