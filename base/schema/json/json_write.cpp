// A message as JSON: one walk over the reflection data, straight into the text.
#include <capnp/any.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "base/assert.hpp"
#include "base/schema/json/json_field.hpp"
#include "base/schema/json/text_writer.hpp"
#include "base/schema/message.hpp"
#include "base/schema/valid_text.hpp"
#include "base/schema/validation.hpp"
#include "base/schema/wire_layout.hpp"
#include "base/text/base64.hpp"
#include "base/text/escape.hpp"
#include "base/time.hpp"

namespace bv::schema {
namespace {

template <class Real>
void append_real(text_writer& out, Real number) {
  // JSON has no infinities; contracts that hold one say nothing that a reader could use.
  std::isfinite(number) ? out.number(number) : out << "null";
}

void append_enum(text_writer& out, const enum_type& of, std::uint64_t value) {
  if (value >= of.values.size()) throw contract_breach{unknown_member(of.name)};
  append_json_string(out, of.values[value]);
}

void append_inline(text_writer& out, const field& of, std::uint64_t bits, instants how) {
  switch (of.of) {
    case kind::boolean: out << (bits != 0 ? "true" : "false"); return;
    case kind::enumeration: return append_enum(out, *of.enumeration, bits);
    case kind::float32: {
      float number = 0;
      std::memcpy(&number, &bits, sizeof(number));
      return append_real(out, number);
    }
    case kind::float64: {
      double number = 0;
      std::memcpy(&number, &bits, sizeof(number));
      return append_real(out, number);
    }
    default: break;
  }
  if (of.instant)
    out << '"' << instant_text({static_cast<std::int64_t>(bits)}, how) << '"';
  else if (is_unsigned(of.of))
    out.number(bits);
  else
    out.number(as_signed(of.of, bits));
}

std::string_view view_of(capnp::Text::Reader text) { return {text.begin(), text.size()}; }

bytes_view view_of(capnp::Data::Reader data) { return {reinterpret_cast<const char*>(data.begin()), data.size()}; }

void append_struct(text_writer& out, const struct_type& type, capnp::AnyStruct::Reader from, instants how);

template <class List, class Append>
void append_elements(text_writer& out, List list, Append append) {
  out << '[';
  for (unsigned i = 0; i < list.size(); ++i) {
    if (i > 0) out << ',';
    append(list[i]);
  }
  out << ']';
}

template <class Number>
void append_numbers(text_writer& out, capnp::AnyPointer::Reader from) {
  append_elements(out, from.getAs<capnp::List<Number>>(), [&](Number n) { out.number(n); });
}

void append_list(text_writer& out, const field& of, capnp::AnyPointer::Reader from, instants how) {
  switch (of.element) {
    case kind::structure:
      return append_elements(out, structs_of(from),
                             [&](capnp::AnyStruct::Reader one) { append_struct(out, *of.structure, one, how); });
    case kind::text:
      return append_elements(out, from.getAs<capnp::List<capnp::Text>>(),
                             [&](capnp::Text::Reader one) { append_json_string(out, view_of(one)); });
    case kind::data:
      return append_elements(out, from.getAs<capnp::List<capnp::Data>>(),
                             [&](capnp::Data::Reader one) { append_json_string(out, to_base64(view_of(one))); });
    case kind::boolean:
      return append_elements(out, from.getAs<capnp::List<bool>>(), [&](bool one) { out << (one ? "true" : "false"); });
    case kind::enumeration:
      return append_elements(out, from.getAs<capnp::List<std::uint16_t>>(),
                             [&](std::uint16_t one) { append_enum(out, *of.enumeration, one); });
    case kind::float32:
      return append_elements(out, from.getAs<capnp::List<float>>(), [&](double one) { append_real(out, one); });
    case kind::float64:
      return append_elements(out, from.getAs<capnp::List<double>>(), [&](double one) { append_real(out, one); });
    case kind::int8: return append_numbers<std::int8_t>(out, from);
    case kind::int16: return append_numbers<std::int16_t>(out, from);
    case kind::int32: return append_numbers<std::int32_t>(out, from);
    case kind::int64: return append_numbers<std::int64_t>(out, from);
    case kind::uint8: return append_numbers<std::uint8_t>(out, from);
    case kind::uint16: return append_numbers<std::uint16_t>(out, from);
    case kind::uint32: return append_numbers<std::uint32_t>(out, from);
    case kind::uint64: return append_numbers<std::uint64_t>(out, from);
    case kind::list: break;
  }
  BV_ASSERT(false, "the generator refuses lists of lists");
}

void append_pointer(text_writer& out, const field& of, capnp::AnyPointer::Reader from, instants how) {
  switch (of.of) {
    case kind::text: return append_json_string(out, view_of(from.getAs<capnp::Text>()));
    case kind::data: return append_json_string(out, to_base64(view_of(from.getAs<capnp::Data>())));
    case kind::list: return append_list(out, of, from, how);
    default: return append_struct(out, *of.structure, from.getAs<capnp::AnyStruct>(), how);
  }
}

void append_field(text_writer& out, const field& of, capnp::AnyStruct::Reader in, instants how) {
  is_inline(of.of) ? append_inline(out, of, read_bits(in.getDataSection(), of), how)
                   : append_pointer(out, of, pointer_of(in, of), how);
}

void append_struct(text_writer& out, const struct_type& type, capnp::AnyStruct::Reader from, instants how) {
  bool is_first = true;
  const auto append = [&](const field& member) {
    if (!std::exchange(is_first, false)) out << ',';
    out << '"' << member.name << "\":";
    append_field(out, member, from, how);
  };
  out << '{';
  if (type.is_union())
    append(member_of(type, from));
  else
    for (const auto& member : type.fields())
      if (!member.internal && !is_absent(member, from)) append(member);
  out << '}';
}

void append_escaped(std::string& out, std::string_view text) {
  if (!is_utf8(text)) return append_escaped(out, valid_text(text, replacement_character));
  append_json_escaped(out, text);
}

/// Whether the text is ASCII and needs no escape. It tests eight bytes at a time: subtracting N from an ASCII byte sets
/// its high bit only if the byte is below N.
bool is_plain_ascii(std::string_view text) {
  constexpr std::uint64_t ones = 0x0101010101010101;
  std::uint64_t word = 0, flags = 0;
  if (text.size() < sizeof(word))
    return std::ranges::all_of(text, [](unsigned char c) { return c >= ' ' && c < 0x80 && c != '"' && c != '\\'; });
  for (std::size_t at = 0; at < text.size(); at += sizeof(word)) {
    std::memcpy(&word, text.data() + std::min(at, text.size() - sizeof(word)), sizeof(word));
    flags |= word | (word - ones * ' ') | ((word ^ (ones * '"')) - ones) | ((word ^ (ones * '\\')) - ones);
  }
  return (flags & (ones * 0x80)) == 0;
}

/// Calls `write` with a writer and the root of the message. After an error, `out` is unchanged.
template <class Write>
result<void> append_message(std::string& out, bytes_view message, Write write) {
  const auto size_before = out.size();
  const auto read = [&](capnp::MessageReader& reader) {
    text_writer writer(out);
    write(writer, reader.getRoot<capnp::AnyStruct>());
    writer.flush();
  };
  auto written = read_message(message, std::cref(read));
  if (!written) out.resize(size_before);
  return written;
}

}  // namespace

bool is_absent(const field& of, capnp::AnyStruct::Reader in) {
  if (of.presence_slot) return is_absent_scalar(in.getDataSection(), of);
  if (is_inline(of.of)) return of.instant && read_bits(in.getDataSection(), of) == 0;
  return of.optional && pointer_of(in, of).isNull();
}

void append_field_json(std::string& out, const field& of, capnp::AnyStruct::Reader in, instants how) {
  text_writer writer(out);
  append_field(writer, of, in, how);
  writer.flush();
}

std::string instant_text(timestamp moment, instants how) {
  auto text = to_rfc3339(moment);
  if (how == instants::exact) return text;
  constexpr std::size_t to_seconds = 19, to_milliseconds = 23;  // 2026-11-21T08:00:00.250
  text.pop_back();
  if (text.size() == to_seconds) text += '.';
  text.resize(to_milliseconds, '0');
  return text += 'Z';
}

void append_json_string(text_writer& out, std::string_view text) {
  out << '"';
  if (is_plain_ascii(text))
    out << text;
  else
    append_escaped(out.flush(), text);
  out << '"';
}

void append_json_string(std::string& out, std::string_view text) {
  text_writer writer(out);
  append_json_string(writer, text);
  writer.flush();
}

result<void> append_json(std::string& out, const struct_type& type, bytes_view message, instants how) {
  return append_message(out, message, [&](text_writer& writer, capnp::AnyStruct::Reader from) {
    append_struct(writer, type, from, how);
  });
}

result<void> append_member_json(std::string& out, const struct_type& root, std::uint16_t ordinal, bytes_view message,
                                instants how) {
  return append_message(out, message, [&](text_writer& writer, capnp::AnyStruct::Reader from) {
    if (ordinal >= root.fields().size() || read_discriminant(from.getDataSection(), root) != ordinal)
      throw contract_breach{unknown_member(root.name())};
    const auto& member = root.fields()[ordinal];
    append_struct(writer, *member.structure, pointer_of(from, member).getAs<capnp::AnyStruct>(), how);
  });
}

result<std::string> to_json(const struct_type& type, bytes_view message, instants how) {
  std::string out;
  out.reserve(2 * message.size());
  BV_TRY(append_json(out, type, message, how));
  return out;
}

}  // namespace bv::schema
