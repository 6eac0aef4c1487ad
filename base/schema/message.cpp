#include "base/schema/message.hpp"

#include <kj/exception.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <vector>

namespace bv::schema {
namespace {

constexpr std::size_t stack_words = 512;
constexpr int nesting_max = 32;

tl::unexpected<error> malformed(std::string why) {
  return failure(error_kind::invalid, "malformed_message", "not a Cap'n Proto message of this type: " + std::move(why));
}

}  // namespace

bytes to_bytes(capnp::MessageBuilder& message) {
  const auto segments = message.getSegmentsForOutput();
  // Almost every message is one segment: its table is {0, size}, then the words as they are.
  if (segments.size() == 1) {
    const auto body = segments[0].asBytes();
    const std::uint32_t table[2] = {0, static_cast<std::uint32_t>(segments[0].size())};
    bytes data;
    data.reserve(sizeof(table) + body.size());
    data.append(reinterpret_cast<const char*>(table), sizeof(table));
    data.append(reinterpret_cast<const char*>(body.begin()), body.size());
    return data;
  }
  const auto words = capnp::messageToFlatArray(segments);
  const auto all = words.asBytes();
  return bytes(reinterpret_cast<const char*>(all.begin()), all.size());
}

void read_string(capnp::Text::Reader from, std::string& to) { read_string(capnp::Data::Reader(from.asBytes()), to); }

/// Not assign(), which is slower because it allows for overlap.
void read_string(capnp::Data::Reader from, bytes& to) {
  to.clear();
  if (from.size() > 0) to.append(from.asChars().begin(), from.size());
}

error duplicate_key(std::string_view list) {
  return {error_kind::invalid, "duplicate_key", "two elements have the same key", std::string(list)};
}

error unknown_member(std::string_view of) {
  return {
      error_kind::invalid, "unknown_member", "a member of " + std::string(of) + " that this version does not know", {}};
}

result<void> read_message_into(bytes_view data, void* value, void (*read)(capnp::MessageReader&, void* value),
                               std::size_t passes) {
  if (data.size() % sizeof(capnp::word) != 0 || data.empty()) return malformed("its size is not a multiple of 8 bytes");
  const std::size_t count = data.size() / sizeof(capnp::word);
  // Views into journal batches are not aligned, and Cap'n Proto insists.
  std::array<capnp::word, stack_words> on_stack;
  std::vector<capnp::word> on_heap;
  capnp::word* words = on_stack.data();
  if (count > on_stack.size()) {
    on_heap.resize(count);
    words = on_heap.data();
  }
  std::memcpy(static_cast<void*>(words), data.data(), data.size());
  // A message may point twice at one place, but not so often that reading it costs more than a few times its size.
  capnp::ReaderOptions bounds;
  bounds.traversalLimitInWords = passes * (8 * count + 64);
  bounds.nestingLimit = nesting_max;
  try {
    capnp::FlatArrayMessageReader reader(kj::arrayPtr(words, count), bounds);
    read(reader, value);
    return {};
  } catch (const contract_breach& breach) {
    return tl::unexpected<error>(breach.why);
  } catch (const kj::Exception& e) {
    return malformed(e.getDescription().cStr());
  }
}

std::size_t first_message_size(bytes_view data) {
  // The table has 32-bit entries: the number of segments minus one, then their sizes in words, padded to a word.
  const std::size_t entries = data.size() / sizeof(std::uint32_t);
  const auto entry = [&](std::size_t index) {
    std::uint32_t value = 0;
    std::memcpy(&value, data.data() + index * sizeof(value), sizeof(value));
    return std::size_t{value};
  };
  if (entries == 0 || entry(0) + 1 >= entries) return data.size();
  const std::size_t segments = entry(0) + 1;
  std::size_t words = segments / 2 + 1;
  for (std::size_t i = 1; i <= segments; ++i) words += entry(i);
  return std::min(words * sizeof(capnp::word), data.size());
}

bytes write_message_from(const void* value, void (*write)(capnp::MessageBuilder&, const void* value)) {
  // The builder needs zeros, and its destructor restores those that it has overwritten. The word before its segment is
  // for the segment table, so that a message of one segment is copied in one piece.
  alignas(8) thread_local char scratch[(1 + scratch_words) * sizeof(capnp::word)] = {};
  capnp::MallocMessageBuilder message(kj::arrayPtr(reinterpret_cast<capnp::word*>(scratch) + 1, scratch_words));
  write(message, value);
  const auto segments = message.getSegmentsForOutput();
  if (segments.size() != 1) return to_bytes(message);
  const std::array<std::uint32_t, 2> table{0, static_cast<std::uint32_t>(segments[0].size())};
  std::memcpy(scratch, table.data(), sizeof table);
  return {scratch, sizeof table + segments[0].asBytes().size()};
}

}  // namespace bv::schema
