#include "protocols/schema/codec/writer.hpp"

#include <algorithm>
#include <array>
#include <list>
#include <memory>

#include "base/assert.hpp"
#include "protocols/schema/message.hpp"

namespace bv::schema::codec {

struct written_segment {
  char* begin = nullptr;
  std::size_t words_max = 0, words = 0;
  std::uint32_t id = 0;

  [[nodiscard]] bool has_room_for(std::size_t count) const { return count <= words_max - words; }
  /// The words are not initialized.
  char* take(std::size_t count) {
    words += count;
    return begin + (words - count) * word_size_bytes;
  }
};

namespace {

void store_word(char* at, std::uint64_t word) { std::memcpy(at, &word, sizeof word); }

std::uint64_t pointer_word(pointer_kind kind, std::ptrdiff_t offset, std::uint64_t shape) {
  return static_cast<std::uint32_t>(offset * 4) | static_cast<std::uint64_t>(kind) | shape << 32;
}

std::uint64_t shape_of(struct_size size) { return size.data_words | std::uint64_t{size.pointers} << 16; }

constexpr std::size_t words_for(std::size_t size_bytes) { return (size_bytes + word_size_bytes - 1) / word_size_bytes; }

}  // namespace

/// Lives on the stack, and so does its first segment.
class message_writer {
 public:
  struct_writer add_root(struct_size size) {
    char* const pointer = first_.take(1);
    return struct_writer(this, &first_, pointer, pointer).add_struct(0, size);
  }

  /// The last segment, or a new one that doubles the message.
  written_segment& segment_with_room_for(std::size_t words) {
    BV_ASSERT(words <= count_max, "a list is too large for a message");
    if (!others_.empty() && others_.back().segment.has_room_for(words)) return others_.back().segment;
    const auto words_max = std::max(words, std::min(capacity_words_, count_max));
    capacity_words_ += words_max;
    auto& added = others_.emplace_back();
    added.memory = std::make_unique_for_overwrite<char[]>(words_max * word_size_bytes);
    added.segment = {added.memory.get(), words_max, 0, static_cast<std::uint32_t>(others_.size())};
    return added.segment;
  }

  bytes finish() {
    store_word(buffer_.data(), others_.size() | first_.words << 32);
    if (others_.empty()) return {buffer_.data(), (1 + first_.words) * word_size_bytes};
    std::vector<std::uint32_t> sizes(others_.size() + others_.size() % 2);
    auto words = 1 + sizes.size() / 2 + first_.words;
    for (const auto& other : others_) {
      sizes[other.segment.id - 1] = static_cast<std::uint32_t>(other.segment.words);
      words += other.segment.words;
    }
    bytes message;
    message.reserve(words * word_size_bytes);
    message.append(buffer_.data(), word_size_bytes);
    message.append(reinterpret_cast<const char*>(sizes.data()), sizes.size() * sizeof(std::uint32_t));
    message.append(first_.begin, first_.words * word_size_bytes);
    for (const auto& other : others_) message.append(other.segment.begin, other.segment.words * word_size_bytes);
    return message;
  }

 private:
  struct heap_segment {
    std::unique_ptr<char[]> memory;
    written_segment segment;
  };

  /// The first word of the segment table, then the first segment.
  alignas(word_size_bytes) std::array<char, (1 + scratch_words) * word_size_bytes> buffer_;
  written_segment first_{buffer_.data() + word_size_bytes, scratch_words};
  std::list<heap_segment> others_;
  std::size_t capacity_words_ = scratch_words;
};

/// The result's `data_` and `pointers_` are the new words, which are not initialized. If they do not fit beside the
/// pointer, it becomes a far pointer to a landing pad before them.
struct_writer struct_writer::allocate(std::size_t slot, pointer_kind kind, std::uint64_t shape,
                                      std::size_t words) const {
  char* pointer = pointers_ + slot * word_size_bytes;
  auto* segment = segment_;
  if (!segment->has_room_for(words)) [[unlikely]] {
    segment = &message_->segment_with_room_for(words + 1);
    store_word(pointer, pointer_word(pointer_kind::far, static_cast<std::ptrdiff_t>(segment->words * 2), segment->id));
    pointer = segment->take(1);
  }
  char* const content = segment->take(words);
  store_word(pointer, pointer_word(kind, (content - pointer) / std::ptrdiff_t{word_size_bytes} - 1, shape));
  return {message_, segment, content, content};
}

struct_writer struct_writer::allocate_list(std::size_t slot, element_size size, std::size_t count,
                                           std::size_t words) const {
  BV_ASSERT(count <= count_max, "a list is too long for a message");
  return allocate(slot, pointer_kind::list, static_cast<std::uint64_t>(size) | count << 3,
                  size == element_size::composite ? words + 1 : words);
}

void struct_writer::set_elements(std::size_t slot, element_size size, std::size_t count, bytes_view content) const {
  const auto words = words_for(content.size());
  char* const list = allocate_list(slot, size, count, words).data_;
  if (words == 0) return;
  store_word(list + (words - 1) * word_size_bytes, 0);
  std::memcpy(list, content.data(), content.size());
}

void struct_writer::set_text(std::size_t slot, const std::string& text) const {
  set_elements(slot, element_size::byte, text.size() + 1, {text.c_str(), text.size() + 1});
}

void struct_writer::set_data(std::size_t slot, const bytes& data) const {
  set_elements(slot, element_size::byte, data.size(), data);
}

void struct_writer::set_list(std::size_t slot, const std::vector<bool>& flags) const {
  const auto words = words_for((flags.size() + 7) / 8);
  const auto list = allocate_list(slot, element_size::bit, flags.size(), words);
  std::memset(list.data_, 0, words * word_size_bytes);
  for (std::size_t i = 0; i < flags.size(); ++i) list.set(i, static_cast<bool>(flags[i]));
}

void struct_writer::set_text_list(std::size_t slot, const std::vector<std::string>& texts) const {
  const auto list = allocate_list(slot, element_size::pointer, texts.size(), texts.size());
  for (std::size_t i = 0; i < texts.size(); ++i) list.set_text(i, texts[i]);
}

void struct_writer::set_data_list(std::size_t slot, const std::vector<bytes>& blobs) const {
  const auto list = allocate_list(slot, element_size::pointer, blobs.size(), blobs.size());
  for (std::size_t i = 0; i < blobs.size(); ++i) list.set_data(i, blobs[i]);
}

struct_writer struct_writer::add_struct(std::size_t slot, struct_size size) const {
  if (size.words() == 0) {  // with offset 0, the pointer would be null
    store_word(pointers_ + slot * word_size_bytes, pointer_word(pointer_kind::structure, -1, 0));
    return *this;
  }
  auto added = allocate(slot, pointer_kind::structure, shape_of(size), size.words());
  std::memset(added.data_, 0, size.words() * word_size_bytes);
  added.pointers_ += size.data_words * word_size_bytes;
  return added;
}

struct_writer struct_writer::add_struct_list(std::size_t slot, struct_size size, std::size_t count) const {
  BV_ASSERT(count <= count_max, "a list is too long for a message");
  const auto words = size.words() * count;
  auto first = allocate_list(slot, element_size::composite, words, words);
  store_word(first.data_, pointer_word(pointer_kind::structure, static_cast<std::ptrdiff_t>(count), shape_of(size)));
  first.data_ += word_size_bytes;
  first.pointers_ = first.data_ + size.data_words * word_size_bytes;
  std::memset(first.data_, 0, words * word_size_bytes);
  return first;
}

bytes encode_root(const void* value, struct_size size, void (*write)(const void* value, const struct_writer& to)) {
  message_writer message;
  write(value, message.add_root(size));
  return message.finish();
}

}  // namespace bv::schema::codec
