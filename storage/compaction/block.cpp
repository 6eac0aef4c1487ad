// A stored block is {magic u32, xxh3-64 of the rest, digest u64, size of the entries u64, zstd frame}.
//
// The frame holds the entries, each with a varint length, with their runs of hexadecimal digits in binary. Trace,
// correlation and entity IDs are random, so zstd finds no match for a new one, and it codes such text at about six bits
// per digit. The frame's content is a sequence of {varint length, other bytes, varint length, two digits per byte}.
#include "storage/compaction/block.hpp"

#include <zstd.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "storage/batch.hpp"
#include "storage/coding.hpp"

namespace bv::storage {
namespace {

constexpr std::uint32_t block_magic = 0x315a5642;  // "BVZ1"
constexpr std::size_t block_checksum_end = sizeof block_magic + sizeof(std::uint64_t);
/// Level 1 also codes the bytes without a match. That saves little once the digits are in binary.
constexpr int block_compression_level = -1;
/// Shorter runs are mostly decimal numbers, which zstd matches better as text.
constexpr std::size_t hex_run_min = 16;
/// Larger blocks, which hold one very large batch, would displace many others.
constexpr std::size_t cached_block_size_max = 4 * block_size_bytes;

constexpr std::string_view lowercase_hex = "0123456789abcdef";
constexpr std::uint8_t not_hex = 0xff;
constexpr auto hex_digit_values = [] {
  std::array<std::uint8_t, 256> values{};
  values.fill(not_hex);
  for (std::size_t i = 0; i < lowercase_hex.size(); ++i)
    values[static_cast<std::uint8_t>(lowercase_hex[i])] = static_cast<std::uint8_t>(i);
  return values;
}();

bytes pack_hex_runs(bytes_view text) {
  bytes packed;
  packed.reserve(text.size());
  const auto* const data = reinterpret_cast<const std::uint8_t*>(text.data());
  const auto* const value_of = hex_digit_values.data();
  std::size_t done = 0;
  // Each run that is long enough contains a probed position.
  for (std::size_t probe = hex_run_min - 1; probe < text.size(); probe += hex_run_min) {
    if (value_of[data[probe]] == not_hex) continue;
    auto begin = probe, end = probe + 1;
    while (begin > done && value_of[data[begin - 1]] != not_hex) --begin;
    while (end < text.size() && value_of[data[end]] != not_hex) ++end;
    probe = end;
    if (end - begin < hex_run_min) continue;
    begin += (end - begin) % 2;  // a length prefix may look like a digit
    put_prefixed(packed, text.substr(done, begin - done));
    put_varint(packed, (end - begin) / 2);
    packed.resize(packed.size() + (end - begin) / 2);
    for (char* out = packed.data() + packed.size() - (end - begin) / 2; begin < end; begin += 2)
      *out++ = static_cast<char>(value_of[data[begin]] << 4U | value_of[data[begin + 1]]);
    done = end;
  }
  put_prefixed(packed, text.substr(done));
  put_varint(packed, 0);
  return packed;
}

/// False unless the result has exactly the size of `text`.
bool unpack_hex_runs(bytes_view packed, bytes& text) {
  char* out = text.data();
  const char* const end = out + text.size();
  for (decoder in(packed); !in.rest.empty();) {
    const auto other = in.prefixed();
    const auto digits = in.prefixed();
    if (!in.ok || std::cmp_greater(other.size() + 2 * digits.size(), end - out)) return false;
    out += other.copy(out, other.size());
    for (const char pair : digits) {
      *out++ = lowercase_hex[static_cast<std::uint8_t>(pair) >> 4U];
      *out++ = lowercase_hex[static_cast<std::uint8_t>(pair) & 0xfU];
    }
  }
  return out == end;
}

tl::unexpected<error> corrupt_block(std::string_view what) {
  return failure(error_kind::internal, "journal_corrupt", "a compressed block of batches " + std::string(what));
}

std::uint64_t stored_checksum(bytes_view stored) {
  decoder in(stored);
  in.fixed<std::uint32_t>();
  return in.fixed<std::uint64_t>();
}

bool has_valid_checksum(bytes_view stored) {
  return stored.size() > block_checksum_end && stored_checksum(stored) == hash64(stored.substr(block_checksum_end));
}

}  // namespace

std::vector<log_entry>::const_iterator log_block::find(log_index index) const {
  return std::ranges::lower_bound(entries, index, {}, &log_entry::index);
}

std::size_t size_of_entries(std::span<const log_entry> entries) {
  std::size_t size_bytes = 0;
  for (const auto& entry : entries) size_bytes += entry.data.size();
  return size_bytes;
}

bytes compress_block(std::span<const log_entry> entries, std::uint64_t digest) {
  BV_ASSERT(!entries.empty(), "a block has no entries");
  thread_local const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(), &ZSTD_freeCCtx);
  bytes text;
  text.reserve(size_of_entries(entries) + 4 * entries.size());
  for (const auto& entry : entries) put_prefixed(text, entry.data);
  const auto packed = pack_hex_runs(text);
  bytes stored;
  put_fixed(stored, block_magic);
  stored.resize(block_checksum_end);
  put_fixed(stored, digest);
  put_fixed(stored, std::uint64_t{text.size()});
  const auto frame_at = stored.size();
  stored.resize(frame_at + ZSTD_compressBound(packed.size()));
  const auto frame_size = ZSTD_compressCCtx(context.get(), stored.data() + frame_at, stored.size() - frame_at,
                                            packed.data(), packed.size(), block_compression_level);
  BV_ASSERT(!ZSTD_isError(frame_size), "zstd is out of memory");
  stored.resize(frame_at + frame_size);
  const auto checksum = hash64(bytes_view(stored).substr(block_checksum_end));
  std::memcpy(stored.data() + sizeof block_magic, &checksum, sizeof checksum);
  return stored;
}

bool is_compressed_block(bytes_view stored) { return decoder(stored).fixed<std::uint32_t>() == block_magic; }

std::optional<std::uint64_t> digest_of_block(bytes_view stored, std::size_t size_bytes_min) {
  if (!is_compressed_block(stored) || !has_valid_checksum(stored)) return std::nullopt;
  decoder head(stored.substr(block_checksum_end));
  const auto digest = head.fixed<std::uint64_t>();
  return head.fixed<std::uint64_t>() >= size_bytes_min ? std::optional(digest) : std::nullopt;
}

result<log_block> decompress_block(bytes_view stored) {
  thread_local const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(), &ZSTD_freeDCtx);
  if (!has_valid_checksum(stored)) return corrupt_block("does not match its checksum");
  decoder head(stored.substr(block_checksum_end));
  log_block block{.entries = {}, .is_compressed = true, .digest = head.fixed<std::uint64_t>()};
  const auto text_size = head.fixed<std::uint64_t>();
  const auto packed_size = ZSTD_getFrameContentSize(head.rest.data(), head.rest.size());
  if (!head.ok || packed_size >= ZSTD_CONTENTSIZE_ERROR || text_size > 2 * packed_size)
    return corrupt_block("has a malformed header");
  bytes packed(packed_size, '\0'), text(text_size, '\0');
  const auto size =
      ZSTD_decompressDCtx(context.get(), packed.data(), packed.size(), head.rest.data(), head.rest.size());
  if (size != packed.size() || !unpack_hex_runs(packed, text)) return corrupt_block("cannot be decompressed");
  for (decoder in(text); !in.rest.empty();) {
    const auto data = in.prefixed();
    BV_TRY(verify_batch(data));
    BV_ASSIGN(const auto batch, batch_reader::open(data));
    if (!block.entries.empty() && !batch.covers(block.last().next())) return corrupt_block("has a gap");
    block.entries.push_back({batch.index(), bytes(data)});
  }
  if (block.entries.empty()) return corrupt_block("is empty");
  return block;
}

result<std::shared_ptr<const log_block>> block_cache::decompress(bytes_view stored) {
  const auto checksum = stored_checksum(stored);
  auto& cached = slots_[checksum % slots_.size()];
  if (has_valid_checksum(stored))
    if (const std::lock_guard lock(mutex_); cached.block && cached.checksum == checksum) return cached.block;
  BV_ASSIGN(auto decompressed, decompress_block(stored));
  auto block = std::make_shared<const log_block>(std::move(decompressed));
  if (size_of_entries(block->entries) > cached_block_size_max) return block;
  const std::lock_guard lock(mutex_);
  cached = {checksum, block};
  return block;
}

}  // namespace bv::storage
