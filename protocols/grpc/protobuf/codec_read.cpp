#include <algorithm>
#include <bit>
#include <span>
#include <utility>

#include "base/text/base64.hpp"
#include "protocols/grpc/protobuf/codec.hpp"

namespace bv::grpc {
namespace {

using shape = schema::json_node::type;

auto wrong_wire_type() {
  return failure(error_kind::invalid, "wrong_type", "has a wire type that does not match the contract");
}

result<std::string> instant_in(const entries& said) {
  constexpr std::int64_t second_ns = 1'000'000'000, seconds_max = INT64_MAX / second_ns - 1;
  const auto seconds = static_cast<std::int64_t>(said.number(1).value_or(0));
  const auto ns = said.number(2).value_or(0);
  if (seconds < -seconds_max || seconds > seconds_max || ns >= second_ns)
    return failure(error_kind::invalid, "bad_timestamp",
                   "must be between the years 1678 and 2261, with less than a second of nanos");
  return to_rfc3339({seconds * second_ns + static_cast<std::int64_t>(ns)});
}

class reader {
 public:
  result<void> read_fields(const schema::struct_type& type, entries said, std::string_view key) {
    if (tape.depth() >= schema::json_depth_max)
      return failure(error_kind::invalid, "too_deep",
                     "messages nest at most " + std::to_string(schema::json_depth_max) + " deep");
    auto& all = said.all;
    std::erase_if(all, [&](const entry& one) {
      return one.number > type.fields().size() || type.fields()[one.number - 1].internal;
    });
    if (type.is_union() && !all.empty())
      std::erase_if(all, [last = all.back().number](const entry& one) { return one.number != last; });
    if (!std::ranges::is_sorted(all, {}, &entry::number)) std::ranges::stable_sort(all, {}, &entry::number);
    tape.open(shape::object, key);
    for (auto at = all.begin(); at != all.end();) {
      const auto& of = type.fields()[at->number - 1];
      const auto end = std::ranges::upper_bound(at, all.end(), at->number, {}, &entry::number);
      if (auto read = read_field(of, {at, end}); !read)
        return failure(schema::inside(std::move(read).error(), of.name));
      at = end;
    }
    tape.close();
    return {};
  }

  schema::tape_builder tape;

 private:
  /// A message that comes in several pieces is all of them together.
  result<entries> merged(std::span<const entry> pieces) {
    if (std::ranges::any_of(pieces, [](const entry& one) { return one.type != wire_type::sized; }))
      return wrong_wire_type();
    if (pieces.size() == 1) return entries::of(pieces.front().data);
    std::string whole;
    for (const auto& one : pieces) whole += one.data;
    return entries::of(tape.keep(std::move(whole)));
  }

  result<void> read_field(const schema::field& of, std::span<const entry> said) {
    if (is_wrapped(of)) {
      BV_ASSIGN(auto wrapper, merged(said));
      std::erase_if(wrapper.all, [](const entry& one) { return one.number != 1; });
      return read_list(of, wrapper.all);
    }
    if (of.of == schema::kind::list) return read_list(of, said);
    if (of.structure || of.instant) {
      BV_ASSIGN(auto inner, merged(said));
      if (of.structure) return read_fields(*of.structure, std::move(inner), of.name);
      BV_ASSIGN(auto text, instant_in(inner));
      tape.add(shape::text, of.name).text = tape.keep(std::move(text));
      return {};
    }
    // Some writers send what others leave out, and it means the same.
    const auto& last = said.back();
    const bool left_out = last.bits == 0 && !has_presence(of) && last.type == wire_type_of(of.of);
    return left_out ? result<void>() : read_value(of, of.of, last, of.name);
  }

  result<void> read_list(const schema::field& of, std::span<const entry> said) {
    std::size_t count = 0;
    const auto read_element = [&](const entry& one) {
      return read_value(of, of.element, one, {}).map_error([index = count++](error why) {
        return schema::inside(std::move(why), schema::element("", index));
      });
    };
    tape.open(shape::array, of.name);
    for (const auto& one : said) {
      const bool packed = is_inline(of.element) && one.type == wire_type::sized;
      if (!packed) BV_TRY(read_element(one));
      for (auto rest = packed ? one.data : std::string_view(); !rest.empty();) {
        entry next{.type = wire_type_of(of.element)};
        if (!take_bits(rest, next.type, next.bits)) return failure(malformed_protobuf("a packed list is truncated"));
        BV_TRY(read_element(next));
      }
    }
    tape.close();
    return {};
  }

  result<void> read_value(const schema::field& of, schema::kind as, const entry& said, std::string_view key) {
    if (said.type != wire_type_of(as)) return wrong_wire_type();
    if (tape.size() > entries::count_max)
      return failure(error_kind::too_large, "message_too_large",
                     "a message has at most " + std::to_string(entries::count_max) + " values");
    switch (as) {
      case schema::kind::structure:
        return entries::of(said.data).and_then(
            [&](entries inner) { return read_fields(*of.structure, std::move(inner), key); });
      case schema::kind::text:
        if (!schema::is_utf8(said.data)) return schema::not_utf8("");
        tape.add(shape::text, key).text = said.data;
        break;
      case schema::kind::data: tape.add(shape::text, key).text = tape.keep(to_base64(said.data)); break;
      case schema::kind::enumeration:
        if (said.bits - 1 >= of.enumeration->values.size())
          return failure(error_kind::invalid, "unknown_value",
                         "is not a value of " + of.enumeration->name + " that this node knows");
        tape.add(shape::text, key).text = of.enumeration->values[said.bits - 1];
        break;
      case schema::kind::boolean: tape.add(shape::boolean, key).truth = said.bits != 0; break;
      case schema::kind::float32:
        tape.add(shape::real, key).real = std::bit_cast<float>(static_cast<std::uint32_t>(said.bits));
        break;
      case schema::kind::float64: tape.add(shape::real, key).real = std::bit_cast<double>(said.bits); break;
      default: read_integer(as, said.bits, key);
    }
    return {};
  }

  /// What does not fit is not cut to size: the contract refuses it.
  void read_integer(schema::kind as, std::uint64_t bits, std::string_view key) {
    if (is_unsigned(as))
      tape.add(shape::natural, key).natural = bits;
    else if (as != schema::kind::int64 && bits <= UINT32_MAX)
      tape.add(shape::integer, key).integer = static_cast<std::int32_t>(bits);
    else
      tape.add(shape::integer, key).integer = static_cast<std::int64_t>(bits);
  }
};

}  // namespace

result<schema::tape_builder> read_struct(const schema::struct_type& type, entries said) {
  reader all;
  BV_TRY(all.read_fields(type, std::move(said), {}));
  return std::move(all.tape);
}

}  // namespace bv::grpc
