// Estimates the heap memory that a value of a contract owns, by walking it. It allocates nothing, and the result
// depends only on the value and the capacities of its containers, so the simulator repeats it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "base/keyed_list.hpp"

namespace bv {

/// What a block of that size takes. Size classes are at least 16 bytes apart, and round up by an eighth on average.
constexpr std::size_t allocation_size(std::size_t requested_bytes) {
  return requested_bytes == 0 ? 0 : (requested_bytes + requested_bytes / 8 + 15) / 16 * 16;
}

/// An entry of a hash table without its value: the link, the cached hash and the bucket.
inline constexpr std::size_t hash_entry_bytes = 3 * sizeof(void*);

/// The heap bytes of `value`, without `sizeof value`.
inline std::size_t heap_size(const std::string& value) {
  constexpr std::size_t inline_capacity = 15;
  return value.capacity() > inline_capacity ? allocation_size(value.capacity() + 1) : 0;
}
/// A struct must provide `members_heap_size`, as the generated ones do.
template <class Value>
std::size_t heap_size(const Value& value);
template <class Value>
std::size_t heap_size(const std::optional<Value>& value);
template <class... Members>
std::size_t heap_size(const std::variant<Members...>& value);
template <class Element>
std::size_t heap_size(const std::vector<Element>& value);
template <class Element, std::string Element::*Key>
std::size_t heap_size(const keyed_list<Element, Key>& value);

template <class Value>
std::size_t heap_size([[maybe_unused]] const Value& value) {
  if constexpr (std::is_trivially_copyable_v<Value>)
    return 0;
  else
    return members_heap_size(value);
}

template <class Value>
std::size_t heap_size(const std::optional<Value>& value) {
  return value ? heap_size(*value) : 0;
}

template <class... Members>
std::size_t heap_size(const std::variant<Members...>& value) {
  return std::visit([](const auto& member) { return heap_size(member); }, value);
}

template <class Element>
std::size_t heap_size(const std::vector<Element>& value) {
  auto total = allocation_size(value.capacity() * sizeof(Element));
  if constexpr (!std::is_trivially_copyable_v<Element>)
    for (const auto& element : value) total += heap_size(element);
  return total;
}

template <class Element, std::string Element::*Key>
std::size_t heap_size(const keyed_list<Element, Key>& value) {
  constexpr std::size_t links_bytes = 2 * sizeof(void*), index_entry_bytes = hash_entry_bytes + 4 * sizeof(void*);
  auto total =
      value.size() * (allocation_size(links_bytes + sizeof(Element)) + (value.indexed() ? index_entry_bytes : 0));
  for (const auto& element : value) total += heap_size(element);
  return total;
}

}  // namespace bv
