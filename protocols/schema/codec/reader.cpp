#include "protocols/schema/codec/reader.hpp"

#include <algorithm>
#include <array>

#include "protocols/schema/message.hpp"

namespace bv::schema::codec {
namespace {

[[noreturn, gnu::cold]] void throw_malformed(const char* reason) { throw contract_breach{malformed_message(reason)}; }

template <class Integer>
Integer load_integer(const char* at) {
  Integer value = 0;
  std::memcpy(&value, at, sizeof value);
  return value;
}

pointer_kind kind_of_pointer(std::uint64_t pointer) { return static_cast<pointer_kind>(pointer & 3); }
std::int64_t offset_of_pointer(std::uint64_t pointer) { return static_cast<std::int32_t>(pointer) >> 2; }
element_size element_size_of_pointer(std::uint64_t pointer) { return static_cast<element_size>(pointer >> 32 & 7); }
std::size_t count_of_pointer(std::uint64_t pointer) { return pointer >> 35; }
struct_size struct_size_of_pointer(std::uint64_t pointer) {
  return {static_cast<std::uint16_t>(pointer >> 32), static_cast<std::uint16_t>(pointer >> 48)};
}

/// By element_size.
constexpr std::array<std::uint32_t, 8> element_data_bits{0, 1, 8, 16, 32, 64, 0, 0};

std::uint32_t data_bits_of(element_size size) { return element_data_bits[static_cast<std::size_t>(size)]; }

}  // namespace

/// What a pointer leads to. Nothing is checked yet but the segment.
struct struct_reader::target {
  std::uint64_t pointer;  ///< has the kind and the size; a landing pad, if the original pointer was far
  const bytes_view* segment;
  std::int64_t word;
};

class message_reader {
 public:
  explicit message_reader(bytes_view data) : words_left_(traversal_words_max(data.size() / word_size_bytes)) {
    if (data.size() % word_size_bytes != 0 || data.empty()) throw_malformed("its size is not a multiple of 8 bytes");
    const std::size_t other_count = load_integer<std::uint32_t>(data.data());
    auto rest = data;
    const auto take = [&rest](std::size_t words) {
      if (words > rest.size() / word_size_bytes) throw_malformed("it is truncated");
      const bytes_view taken(rest.data(), words * word_size_bytes);
      rest.remove_prefix(taken.size());
      return taken;
    };
    const auto table = take((other_count + 1) / 2 + 1);
    const auto size_of = [table](std::size_t id) { return load_integer<std::uint32_t>(&table[(id + 1) * 4]); };
    first_ = take(size_of(0));
    if (other_count > 0) others_.reserve(other_count);
    for (std::size_t id = 1; id <= other_count; ++id) others_.push_back(take(size_of(id)));
  }

  struct_reader root() {
    struct_reader holder;
    holder.message_ = this;
    holder.segment_ = &first_;
    holder.data_ = claim(first_, 0, 1);
    holder.pointer_count_ = 1;
    return holder.get_struct(0);
  }

  /// Checks that the words lie within the segment, and counts them as read. An empty object may lie anywhere.
  const char* claim(bytes_view segment, std::int64_t word, std::size_t count) {
    const auto size_words = segment.size() / word_size_bytes;
    const auto first = std::min(static_cast<std::size_t>(word), size_words);
    if (count > size_words - first) throw_malformed("a pointer is out of bounds");
    count_as_read(count);
    return segment.data() + first * word_size_bytes;
  }

  void count_as_read(std::size_t words) {
    if (words > words_left_) throw_malformed("it points too often at the same data");
    words_left_ -= words;
  }

  /// A double landing pad has a far pointer to the content, and then the content's kind and size.
  [[gnu::noinline]] struct_reader::target follow_far(std::uint64_t pointer) {
    const bool is_double = (pointer & 4) != 0;
    const auto* const segment = segment_of(pointer);
    const char* const pad = claim(*segment, word_of(pointer), is_double ? 2 : 1);
    const auto first = load_integer<std::uint64_t>(pad);
    if (!is_double) return {first, segment, word_of(pointer) + 1 + offset_of_pointer(first)};
    if (kind_of_pointer(first) != pointer_kind::far) throw_malformed("a double landing pad lacks its far pointer");
    return {load_integer<std::uint64_t>(pad + word_size_bytes), segment_of(first), word_of(first)};
  }

 private:
  static std::int64_t word_of(std::uint64_t far_pointer) { return static_cast<std::uint32_t>(far_pointer) >> 3; }

  [[nodiscard]] const bytes_view* segment_of(std::uint64_t far_pointer) const {
    const auto id = far_pointer >> 32;
    if (id > others_.size()) throw_malformed("a far pointer names an unknown segment");
    return id == 0 ? &first_ : &others_[id - 1];
  }

  bytes_view first_;
  std::vector<bytes_view> others_;
  std::size_t words_left_;
};

inline struct_reader::target struct_reader::follow(std::size_t slot, std::uint64_t pointer,
                                                   pointer_kind expected) const {
  const auto after_pointer =
      static_cast<std::size_t>(data_ + data_size_bytes_ - segment_->data()) / word_size_bytes + slot + 1;
  const auto found =
      kind_of_pointer(pointer) == pointer_kind::far
          ? message_->follow_far(pointer)
          : target{pointer, segment_, static_cast<std::int64_t>(after_pointer) + offset_of_pointer(pointer)};
  if (kind_of_pointer(found.pointer) != expected) throw_malformed("a pointer has the wrong kind");
  return found;
}

inline bytes_view struct_reader::get_bytes(std::size_t slot, std::uint64_t pointer) const {
  const auto found = follow(slot, pointer, pointer_kind::list);
  if (element_size_of_pointer(found.pointer) != element_size::byte)
    throw_malformed("a text or data is no list of bytes");
  const auto size = count_of_pointer(found.pointer);
  return {message_->claim(*found.segment, found.word, (size + word_size_bytes - 1) / word_size_bytes), size};
}

void struct_reader::get_text(std::size_t slot, std::string& to) const {
  to.clear();
  const auto pointer = pointer_at(slot);
  if (pointer == 0) return;
  const auto text = get_bytes(slot, pointer);
  if (text.empty() || text.back() != '\0') throw_malformed("a text lacks its terminator");
  to.append(text.data(), text.size() - 1);
}

void struct_reader::get_data(std::size_t slot, bytes& to) const {
  to.clear();
  if (const auto pointer = pointer_at(slot); pointer != 0) to.append(get_bytes(slot, pointer));
}

struct_reader struct_reader::get_struct(std::size_t slot) const {
  const auto pointer = pointer_at(slot);
  if (pointer == 0) return {};
  const auto found = follow(slot, pointer, pointer_kind::structure);
  const auto size = struct_size_of_pointer(found.pointer);
  struct_reader child;
  child.message_ = message_;
  child.segment_ = found.segment;
  child.data_ = message_->claim(*found.segment, found.word, size.words());
  child.data_size_bytes_ = size.data_words * std::uint32_t{word_size_bytes};
  child.pointer_count_ = size.pointers;
  return child;
}

list_reader struct_reader::get_elements(std::size_t slot, element_size expected) const {
  const auto pointer = pointer_at(slot);
  if (pointer == 0) return {};
  const auto found = follow(slot, pointer, pointer_kind::list);
  const auto size = element_size_of_pointer(found.pointer);
  list_reader list{*this, count_of_pointer(found.pointer)};
  auto& element = list.element;
  element.segment_ = found.segment;
  auto data_bits = data_bits_of(size);
  if (size == element_size::composite) {
    const auto words = list.count;
    const char* const tag_at = message_->claim(*found.segment, found.word, words + 1);
    const auto tag = load_integer<std::uint64_t>(tag_at);
    const auto sections = struct_size_of_pointer(tag);
    list.count = tag >> 2 & count_max;
    if (kind_of_pointer(tag) != pointer_kind::structure || list.count * sections.words() > words)
      throw_malformed("the elements of a list do not fit its size");
    element.data_ = tag_at + word_size_bytes;
    element.pointer_count_ = sections.pointers;
    data_bits = sections.data_words * 64U;
  } else {
    element.pointer_count_ = size == element_size::pointer ? 1 : 0;
    const auto bits = list.count * (data_bits + element.pointer_count_ * 64);
    element.data_ = message_->claim(*found.segment, found.word, (bits + 63) / 64);
  }
  element.data_size_bytes_ =
      expected == element_size::bit ? static_cast<std::uint32_t>((list.count + 7) / 8) : data_bits / 8;
  if (data_bits == 0 && element.pointer_count_ == 0) message_->count_as_read(list.count);  // they take no space
  const bool fits = expected == element_size::bit ? size != element_size::composite : size != element_size::bit;
  if (!fits || data_bits < data_bits_of(expected) || (expected == element_size::pointer && element.pointer_count_ == 0))
    throw_malformed("a list has the wrong type of elements");
  return list;
}

void struct_reader::get_list(std::size_t slot, std::vector<bool>& to) const {
  const auto list = get_elements(slot, element_size::bit);
  to.resize(list.count);
  for (std::size_t i = 0; i < list.count; ++i) {
    bool flag = false;
    list.element.get(i, flag);
    to[i] = flag;
  }
}

void struct_reader::get_text_list(std::size_t slot, std::vector<std::string>& to) const {
  auto list = get_elements(slot, element_size::pointer);
  to.resize(list.count);
  for (auto& text : to) {
    list.element.get_text(0, text);
    list.element.next_element();
  }
}

void struct_reader::get_data_list(std::size_t slot, std::vector<bytes>& to) const {
  auto list = get_elements(slot, element_size::pointer);
  to.resize(list.count);
  for (auto& data : to) {
    list.element.get_data(0, data);
    list.element.next_element();
  }
}

void throw_unknown_member(const char* type_name) { throw contract_breach{unknown_member(type_name)}; }

void throw_duplicate_key(const char* list_name) { throw contract_breach{duplicate_key(list_name)}; }

result<void> decode_root(bytes_view data, void* value, void (*read)(const struct_reader& from, void* value)) {
  try {
    message_reader message(data);
    read(message.root(), value);
    return {};
  } catch (const contract_breach& breach) {
    return failure(breach.why);
  }
}

}  // namespace bv::schema::codec
