#include "protocols/websocket/deflate.hpp"

#define ZLIB_CONST
#include <zlib.h>

#include <algorithm>

#include "base/assert.hpp"

namespace bv::websocket {
namespace {

constexpr int raw_window_bits = -15, memory_level = 8;
/// A flush ends with it; it is left out on the wire (section 7.2.1).
constexpr std::string_view end_of_flush{"\0\0\xff\xff", 4};

/// One of each a thread: setting them up costs more than a small message does.
struct packer : z_stream {
  packer() : z_stream{} {
    BV_ASSERT(deflateInit2(this, Z_BEST_SPEED, Z_DEFLATED, raw_window_bits, memory_level, Z_DEFAULT_STRATEGY) == Z_OK,
              "zlib has no memory");
  }
  ~packer() { deflateEnd(this); }
};
struct unpacker : z_stream {
  unpacker() : z_stream{} { BV_ASSERT(inflateInit2(this, raw_window_bits) == Z_OK, "zlib has no memory"); }
  ~unpacker() { inflateEnd(this); }
};

void feed(z_stream& work, std::string_view from) {
  work.next_in = reinterpret_cast<const Bytef*>(from.data());
  work.avail_in = static_cast<uInt>(from.size());
}

void make_room(z_stream& work, std::string& in, std::size_t more) {
  in.resize(in.size() + more);
  work.next_out = reinterpret_cast<Bytef*>(in.data() + in.size() - more);
  work.avail_out = static_cast<uInt>(more);
}

}  // namespace

std::string pack(std::string_view message) {
  constexpr std::size_t flush_size_max = 16;  // deflateBound() does not count it
  thread_local packer work;
  deflateReset(&work);
  std::string packed;
  feed(work, message);
  make_room(work, packed, deflateBound(&work, message.size()) + flush_size_max);
  BV_ASSERT(deflate(&work, Z_SYNC_FLUSH) == Z_OK && work.avail_out > 0, "deflateBound was no bound");
  packed.resize(packed.size() - work.avail_out - end_of_flush.size());
  return packed;
}

std::string as_stored_block(std::string_view plain) {
  // RFC 1951 section 3.2.4: not the last block, its length, and that with all bits turned.
  const auto low = static_cast<char>(plain.size()), high = static_cast<char>(plain.size() >> 8);
  return std::string{'\0', low, high, static_cast<char>(~low), static_cast<char>(~high)}.append(plain);
}

result<std::string> unpack(std::string_view packed, std::size_t size_bytes_max) {
  thread_local unpacker work;
  inflateReset(&work);
  std::string plain;
  for (const auto part : {packed, end_of_flush}) {
    feed(work, part);
    do {
      make_room(work, plain, std::min(std::max<std::size_t>(plain.size(), 1024), size_bytes_max + 1 - plain.size()));
      const int state = inflate(&work, Z_SYNC_FLUSH);
      plain.resize(plain.size() - work.avail_out);
      if (plain.size() > size_bytes_max)
        return failure(error_kind::too_large, "message_too_large", "the decompressed message is too large");
      if (state == Z_STREAM_END) return plain;  // a block may say that it is the last (section 7.2.3.4)
      if (state != Z_OK && state != Z_BUF_ERROR)
        return failure(error_kind::invalid, "malformed_deflate", "the data is not valid DEFLATE");
    } while (work.avail_in > 0 || work.avail_out == 0);
  }
  return plain;
}

}  // namespace bv::websocket
