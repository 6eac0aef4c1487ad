#pragma once

#include <cstdint>

/// Ids of the annotations of bv.capnp: Cap'n Proto's own generator makes no constants for them.
namespace bv::schema::vocabulary {

inline constexpr std::uint64_t file = 0xb1e7c0a1d5f04001;
inline constexpr std::uint64_t aggregate = 0xb1e7c0a1d5f04002;
inline constexpr std::uint64_t doc = 0xb1e7c0a1d5f04003;
inline constexpr std::uint64_t example = 0xb1e7c0a1d5f04004;
inline constexpr std::uint64_t min = 0xb1e7c0a1d5f04005;
inline constexpr std::uint64_t max = 0xb1e7c0a1d5f04006;
inline constexpr std::uint64_t min_length = 0xb1e7c0a1d5f04007;
inline constexpr std::uint64_t max_length = 0xb1e7c0a1d5f04008;
inline constexpr std::uint64_t pattern = 0xb1e7c0a1d5f04009;
inline constexpr std::uint64_t optional = 0xb1e7c0a1d5f0400a;
inline constexpr std::uint64_t key = 0xb1e7c0a1d5f0400b;
inline constexpr std::uint64_t instant = 0xb1e7c0a1d5f0400c;
inline constexpr std::uint64_t generated = 0xb1e7c0a1d5f0400d;
inline constexpr std::uint64_t route = 0xb1e7c0a1d5f0400e;
inline constexpr std::uint64_t scope = 0xb1e7c0a1d5f0400f;
inline constexpr std::uint64_t internal = 0xb1e7c0a1d5f04010;
inline constexpr std::uint64_t version = 0xb1e7c0a1d5f04011;
inline constexpr std::uint64_t answers = 0xb1e7c0a1d5f04012;
inline constexpr std::uint64_t tombstone = 0xb1e7c0a1d5f04013;
inline constexpr std::uint64_t answers_file = 0xb1e7c0a1d5f04014;
inline constexpr std::uint64_t sender = 0xb1e7c0a1d5f04015;
inline constexpr std::uint64_t entity_id = 0xb1e7c0a1d5f04016;
inline constexpr std::uint64_t if_absent = 0xb1e7c0a1d5f04017;
inline constexpr std::uint64_t media_types = 0xb1e7c0a1d5f04018;
inline constexpr std::uint64_t placed = 0xb1e7c0a1d5f04082;
inline constexpr std::uint64_t drawn = 0xb1e7c0a1d5f04019;
inline constexpr std::uint64_t timer = 0xb1e7c0a1d5f0401a;
inline constexpr std::uint64_t rejects = 0xb1e7c0a1d5f0401b;
inline constexpr std::uint64_t owner = 0xb1e7c0a1d5f0401c;
inline constexpr std::uint64_t owner_of = 0xb1e7c0a1d5f0401d;
inline constexpr std::uint64_t everybodys = 0xb1e7c0a1d5f0401e;
inline constexpr std::uint64_t personal = 0xb1e7c0a1d5f0401f;
inline constexpr std::uint64_t fingerprint_of = 0xb1e7c0a1d5f04040;
inline constexpr std::uint64_t grants = 0xb1e7c0a1d5f04020;
inline constexpr std::uint64_t refers = 0xb1e7c0a1d5f04021;
inline constexpr std::uint64_t method = 0xb1e7c0a1d5f04022;
inline constexpr std::uint64_t withheld = 0xb1e7c0a1d5f04023;
inline constexpr std::uint64_t owner_scope = 0xb1e7c0a1d5f04030;
inline constexpr std::uint64_t sealed_copy_of = 0xb1e7c0a1d5f04031;
inline constexpr std::uint64_t about = 0xb1e7c0a1d5f04032;
inline constexpr std::uint64_t for_members = 0xb1e7c0a1d5f04050;
inline constexpr std::uint64_t joins = 0xb1e7c0a1d5f04051;
inline constexpr std::uint64_t leaves = 0xb1e7c0a1d5f04052;
inline constexpr std::uint64_t for_anyone = 0xb1e7c0a1d5f04053;
inline constexpr std::uint64_t signal = 0xb1e7c0a1d5f04054;
inline constexpr std::uint64_t replaced_by = 0xb1e7c0a1d5f04060;
inline constexpr std::uint64_t deletes = 0xb1e7c0a1d5f04061;
inline constexpr std::uint64_t secret = 0xb1e7c0a1d5f04070;
inline constexpr std::uint64_t retracted_by = 0xb1e7c0a1d5f04071;
inline constexpr std::uint64_t derived_from = 0xb1e7c0a1d5f04072;
inline constexpr std::uint64_t exportable = 0xb1e7c0a1d5f04073;
inline constexpr std::uint64_t mergeable = 0xb1e7c0a1d5f04080;
inline constexpr std::uint64_t notifies = 0xb1e7c0a1d5f04081;

/// Behind a scope: it is granted for everybody's entities, not only the caller's own.
inline constexpr const char* for_anybodys = ":any";

/// What $entityId stands for: what entity_key takes as an id.
inline constexpr const char* entity_id_pattern = "[A-Za-z0-9._:~@+|'&=#-]+(!at=[A-Za-z0-9._:~@+|'&=#-]+)*";
inline constexpr std::uint32_t entity_id_size_max = 128;

}  // namespace bv::schema::vocabulary
