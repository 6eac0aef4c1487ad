#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/validation.hpp"

namespace bv::schema {

// The types of a contract as data: what JSON, OpenAPI, the REPL and every other protocol read instead of knowing
// an aggregate by name. Resolved once from Cap'n Proto's schemas, so that no look-up of an annotation happens
// when a request comes. Immutable; threads: any.

enum class kind : std::uint8_t {
  boolean,
  int8,
  int16,
  int32,
  int64,
  uint8,
  uint16,
  uint32,
  uint64,
  float32,
  float64,
  text,
  data,
  enumeration,
  structure,
  list
};

inline bool is_integer(kind of) { return of >= kind::int8 && of <= kind::uint64; }
inline bool is_unsigned(kind of) { return of >= kind::uint8 && of <= kind::uint64; }
inline bool is_real(kind of) { return of == kind::float32 || of == kind::float64; }
/// Whether values lie in a struct's data section, not behind a pointer.
inline bool is_inline(kind of) { return of <= kind::float64 || of == kind::enumeration; }

struct enum_type {
  std::string name;
  std::vector<std::string> values;  ///< by ordinal
  std::string home = {};            ///< the file that declares it
  /// `$Bv.ownerScope` of each value, by ordinal; empty for a value that has none.
  std::vector<std::string> owner_scopes = {};
};

struct limits {
  std::optional<std::int64_t> min, max;
  std::optional<std::uint32_t> min_length, max_length;  ///< characters of a text, bytes of a Data, elements of a list
  std::shared_ptr<const pattern> matches;               ///< null: anything
};

/// `$Bv.retractedBy`. `key` and `order` name Texts beside the annotated field, `event_key` and `order` Texts of the event.
struct retraction {
  std::string event, key, event_key, order;
  bool permanent = false;
};

/// The annotations that restrict who sees a field, as bits.
namespace restriction {
inline constexpr std::uint8_t personal = 1, internal = 2, secret = 4, retractable = 8, derived = 16;
}

class struct_type;

struct field {
  std::string name;     ///< in the schema and in JSON: unitPrice
  std::string doc;      ///< empty if it says none
  std::string example;  ///< a JSON value, or empty
  /// What leaving it out does, where that acts ("all that is left"): then null does not stand for it.
  std::string if_absent;
  kind of = kind::boolean;
  kind element = kind::boolean;            ///< of a list
  const struct_type* structure = nullptr;  ///< of a struct, or of a list's elements
  const enum_type* enumeration = nullptr;  ///< of an enum, or of a list's elements
  std::uint32_t ordinal = 0;               ///< place in the struct or union that declares it
  std::uint32_t slot = 0;  ///< in the data section in units of its size (bits for a Bool), or the pointer's index
  std::uint64_t default_bits = 0;  ///< the wire holds an inline value xor this
  bool optional = false;           ///< may be absent
  bool instant = false;            ///< nanoseconds since 1970; RFC 3339 in JSON, left out if 0
  bool generated = false;          ///< the edge fills it, unless the client brings an id of his own
  bool drawn = false;              ///< one that is generated, and that no client brings
  bool tombstone = false;          ///< of State: once true the entity is gone
  bool internal = false;           ///< of State: no protocol shows it. Of a command: no protocol offers it
  bool required = false;           ///< what it is if it is left out would break a limit
  bool personal = false;           ///< a text that is sealed behind the door
  std::string key;                 ///< of a keyed list: the field in which its elements differ
  bool owner = false;              ///< of State: the entity belongs to who is named there
  std::string owner_of;  ///< of State: it has the id of an entity of this type, whose owner is an owner here too
  limits bounds;
  /// `$Bv.fingerprintOf`: the name of a personal field of the same command.
  std::string fingerprint_of = {};
  std::string refers = {};    ///< it has the id of an entity of this type
  std::string withheld = {};  ///< while it is true, or until then, seeing the message takes this scope
  /// `$Bv.sealedCopyOf`: the dotted path of a personal field, relative to this field's struct.
  std::string sealed_copy_of = {};
  bool joins = false;        ///< of an event: names the principal that becomes a member
  bool leaves = false;       ///< of an event: names the principal whose membership ends
  bool for_anyone = false;   ///< of an event: whether non-members can read the entity from now on
  bool for_members = false;  ///< of a query: the caller must be able to read the entity that it refers to
  bool secret = false;       ///< a text that needs the scope bv_fields:secret
  std::vector<retraction> retracted_by = {};
  std::string derived_from = {};  ///< `$Bv.derivedFrom`: the Text of the same struct that names the source
  /// Of an optional number, Bool or enum (type_builder.hpp): the place of its union's discriminant in the data
  /// section, in 16-bit units. A scalar from Lua can be `optional` without one; it is then 0 if it was omitted.
  std::optional<std::uint32_t> presence_slot = {};
  bool placed = false;  ///< `$Bv.placed`: a generated ID may get a placement key
};

/// A struct, or a struct that is just one unnamed union: then exactly one of the fields is there.
class struct_type {
 public:
  struct layout {
    std::uint16_t data_words = 0, pointers = 0;
    std::uint32_t discriminant = 0;  ///< of a union: place in the data section, in 16-bit units
  };

  struct_type(std::string name, std::string home, std::string doc, bool is_union, layout wire)
      : name_(std::move(name)), home_(std::move(home)), doc_(std::move(doc)), is_union_(is_union), wire_(wire) {}

  [[nodiscard]] const std::string& name() const { return name_; }
  /// The file that declares it: actors/shop/commerce/contracts/cart.capnp.
  [[nodiscard]] const std::string& home() const { return home_; }
  [[nodiscard]] const std::string& doc() const { return doc_; }
  [[nodiscard]] bool is_union() const { return is_union_; }
  [[nodiscard]] const std::vector<field>& fields() const { return fields_; }
  [[nodiscard]] const layout& wire() const { return wire_; }
  /// The restrictions of all its fields, at any depth.
  [[nodiscard]] std::uint8_t restrictions() const { return restrictions_; }
  /// Null if there is none of that name.
  [[nodiscard]] const field* find(std::string_view name) const;
  /// The field of that name that clients may know; null also for internal ones.
  [[nodiscard]] const field* find_shown(std::string_view name) const;
  /// The known name that is nearest to a misspelt one; empty if none is near.
  [[nodiscard]] std::string_view nearest(std::string_view name) const;

  /// Only for the one who builds it: fields are added after the struct so that types can refer to each other.
  void set_fields(std::vector<field> fields);

 private:
  std::string name_, home_, doc_;
  bool is_union_;
  layout wire_;
  std::vector<field> fields_;
  std::uint8_t restrictions_ = 0;
};

/// Owns the types that refer to each other.
struct type_pool {
  std::vector<std::unique_ptr<struct_type>> structs;
  std::vector<std::unique_ptr<enum_type>> enums;
};

}  // namespace bv::schema
