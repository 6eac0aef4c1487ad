#include "storage/archive/segment.hpp"

#include <zstd.h>

#include <charconv>

#include "base/text/split.hpp"
#include "storage/coding.hpp"

namespace bv::storage {
namespace {

constexpr std::string_view segment_magic = "BVSEGMNT";
constexpr std::uint8_t segment_format = 1;
constexpr int segment_compression_level = 3;
constexpr std::uint64_t segment_body_size_bytes_max = std::uint64_t{1} << 30;
constexpr std::size_t segment_number_digits = 8, id_hex_digits = 16;

void put_digest(bytes& out, hash128_value digest) {
  put_fixed(out, digest.high);
  put_fixed(out, digest.low);
}

hash128_value take_digest(decoder& in) { return {in.fixed<std::uint64_t>(), in.fixed<std::uint64_t>()}; }

/// The part of a name that the file repeats, so that renaming it cannot change its meaning.
bytes place_in_chain(const segment_name& name) {
  bytes out;
  put_varint(out, name.number);
  put_fixed(out, name.until.ns);
  put_fixed(out, name.parent);
  put_fixed(out, name.is_cut);
  return out;
}

bytes encode_segment_header(const segment_name& name, const segment_header& header) {
  bytes out;
  put_prefixed(out, place_in_chain(name));
  put_fixed(out, header.since.ns);
  put_digest(out, header.cursors_digest);
  put_digest(out, header.beside_digest);
  put_varint(out, header.beside_number);
  for (const auto& end : header.ends) {
    put_varint(out, end.last.value);
    put_varint(out, end.term.value);
    put_varint(out, end.last_offset.value);
    put_fixed(out, end.stamp.ns);
  }
  return out;
}

bytes encode_segment_body(const segment_body& body) {
  bytes out;
  put_varint(out, body.batches.size());
  for (const auto& batch : body.batches) {
    put_fixed(out, batch.shard.value);
    put_prefixed(out, batch.data);
  }
  put_varint(out, body.has_all_cursors ? 1 : 0);
  put_varint(out, body.cursors.size());
  for (const auto& cursor : body.cursors) {
    put_prefixed(out, cursor.subscription);
    put_fixed(out, cursor.shard.value);
    put_varint(out, cursor.offset.value);
  }
  put_varint(out, body.beside.size());
  for (const auto& file : body.beside) {
    put_prefixed(out, file.name);
    put_prefixed(out, file.content);
  }
  return out;
}

result<bytes> compress_segment_body(bytes_view body) {
  bytes out(ZSTD_compressBound(body.size()), '\0');
  const auto size = ZSTD_compress(out.data(), out.size(), body.data(), body.size(), segment_compression_level);
  if (ZSTD_isError(size))
    return failure(error_kind::unavailable, "disk_failed",
                   std::string("cannot compress a segment: ") + ZSTD_getErrorName(size));
  out.resize(size);
  return out;
}

std::optional<bytes> decompress_segment_body(bytes_view data) {
  const auto size = ZSTD_getFrameContentSize(data.data(), data.size());
  if (size > segment_body_size_bytes_max) return std::nullopt;  // zstd's error values are above it too
  bytes out(size, '\0');
  if (ZSTD_decompress(out.data(), out.size(), data.data(), data.size()) != size) return std::nullopt;
  return out;
}

template <class Number>
void read_name_field(std::string_view text, Number& number, int base) {
  std::from_chars(text.data(), text.data() + text.size(), number, base);
}

}  // namespace

std::string segment_name::text() const {
  auto digits = std::to_string(number);
  if (digits.size() < segment_number_digits) digits.insert(0, segment_number_digits - digits.size(), '0');
  return digits + "-" + std::to_string(until.ns) + "-" + to_hex(checksum) + "-" +
         to_hex(hash128_value{parent, 0}).substr(0, id_hex_digits) + (is_cut ? ".cut" : ".part");
}

std::optional<segment_name> segment_name::parse(std::string_view text) {
  const auto fields = split(text, '-');
  if (fields.size() != 4 || fields[2].size() != 2 * id_hex_digits) return std::nullopt;
  segment_name name;
  read_name_field(fields[0], name.number, 10);
  read_name_field(fields[1], name.until.ns, 10);
  read_name_field(fields[2].substr(0, id_hex_digits), name.checksum.high, 16);
  read_name_field(fields[2].substr(id_hex_digits), name.checksum.low, 16);
  read_name_field(fields[3], name.parent, 16);
  name.is_cut = text.ends_with(".cut");
  if (name.number == 0 || name.text() != text) return std::nullopt;
  return name;
}

std::uint64_t base_id(const backup_manifest& base) { return hash64(base.store + to_rfc3339(base.created_at)); }

error damaged_segment(const segment_name& name, const std::string& reason) {
  return {error_kind::internal, "backup_damaged", "segment " + std::to_string(name.number) + " " + reason,
          segments_folder + name.text()};
}

result<bytes> encode_segment(segment_name& name, const segment_header& header, const segment_body& body,
                             const file_cipher* cipher) {
  BV_ASSIGN(auto stored, compress_segment_body(encode_segment_body(body)));
  if (cipher) {
    BV_ASSIGN(stored, cipher->seal(stored));
  }
  bytes file(segment_magic);
  put_fixed(file, segment_format);
  put_prefixed(file, encode_segment_header(name, header));
  file += stored;
  name.checksum = hash128(file);
  return file;
}

result<segment_header> decode_segment_header(const segment_name& name, bytes_view file) {
  if (hash128(file) != name.checksum || !file.starts_with(segment_magic))
    return failure(damaged_segment(name, "does not match its checksum"));
  decoder whole(file.substr(segment_magic.size()));
  if (const auto format = whole.fixed<std::uint8_t>(); format != segment_format)
    return failure(error_kind::invalid, "backup_format_unknown",
                   "the segment has format " + std::to_string(format) + ", this program reads format " +
                       std::to_string(segment_format),
                   segments_folder + name.text());
  decoder in(whole.prefixed());
  if (in.prefixed() != place_in_chain(name)) return failure(damaged_segment(name, "was renamed"));
  segment_header header;
  header.since.ns = in.fixed<std::int64_t>();
  header.cursors_digest = take_digest(in);
  header.beside_digest = take_digest(in);
  header.beside_number = in.varint();
  while (in.ok && !in.rest.empty())
    header.ends.push_back({log_index{in.varint()}, term_number{in.varint()}, event_offset{in.varint()},
                           timestamp{in.fixed<std::int64_t>()}});
  if (!in.ok || header.beside_number > name.number) return failure(damaged_segment(name, "has an invalid header"));
  return header;
}

result<segment_body> decode_segment_body(const segment_name& name, bytes_view file, const file_cipher* cipher) {
  decoder whole(file.substr(segment_magic.size() + sizeof segment_format));
  whole.prefixed();
  bytes stored(whole.rest);
  if (cipher) {
    BV_ASSIGN(stored, cipher->unseal(std::move(stored), segments_folder + name.text()));
  } else if (file_cipher::is_sealed(stored)) {
    return failure(error_kind::invalid, "data_encrypted", "the backup is encrypted; specify --encryption-key-file",
                   segments_folder + name.text());
  }
  const auto plain = decompress_segment_body(stored);
  if (!plain) return failure(damaged_segment(name, "cannot be decompressed"));
  decoder in(*plain);
  segment_body body;
  for (auto count = in.varint(); count > 0 && in.ok; --count)
    body.batches.push_back({shard_id{in.fixed<std::uint16_t>()}, bytes(in.prefixed())});
  body.has_all_cursors = in.varint() != 0;
  for (auto count = in.varint(); count > 0 && in.ok; --count)
    body.cursors.push_back({bytes(in.prefixed()), shard_id{in.fixed<std::uint16_t>()}, event_offset{in.varint()}});
  for (auto count = in.varint(); count > 0 && in.ok; --count) {
    body.beside.push_back({bytes(in.prefixed()), bytes(in.prefixed())});
    if (!is_name_beside(body.beside.back().name)) in.ok = false;
  }
  if (!in.ok || !in.rest.empty()) return failure(damaged_segment(name, "has invalid content"));
  return body;
}

}  // namespace bv::storage
