#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace bv::http {

/// Takes a chunked body apart (RFC 9112 section 7.1), byte by byte: so it can't
/// matter where the bytes are cut. What extensions and trailer fields say is dropped.
///
///     size [;extension] CR LF  data CR LF  …  0 CR LF  [name:value CR LF  …]  CR LF
class chunk_reader {
 public:
  /// Of a chunk's first line, and of all trailer fields together.
  static constexpr std::size_t overhead_bytes_max = 8 * 1024;

  explicit chunk_reader(std::size_t body_size_bytes_max) : room_(body_size_bytes_max) {}

  enum class step : std::uint8_t {
    need_more,
    whole,
    malformed,
    too_large  ///< a chunk claims more than the body may still have
  };
  /// Appends the data in `came` to `body`, and takes from `came` what belongs
  /// to the chunks. After malformed or too_large nothing more can be read.
  step read(std::string_view& came, std::string& body);

 private:
  enum class part : std::uint8_t {
    size,
    size_end,
    extension,
    head_end,
    data,
    data_cr,
    data_lf,
    trailer,
    name,
    value,
    value_end,
    last_lf,
    end,
    malformed,
    too_large
  };
  part after(char c);
  part after_size(char c);
  part after_head();

  part at_ = part::size;
  std::uint64_t size_ = 0;  ///< of the chunk; then what is missing of it
  bool has_size_ = false;
  std::size_t overhead_ = 0;
  std::size_t room_;
};

}  // namespace bv::http
