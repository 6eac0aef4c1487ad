#include "base/schema/foreign/names.hpp"

#include <cctype>

#include "base/schema/contract_builder.hpp"

namespace bv::schema {
namespace {

char capital(char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; }
char small(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

/// No language lets a name begin with a digit.
std::string after_a_letter(std::string name, char letter) {
  const bool sound = !name.empty() && std::isalpha(static_cast<unsigned char>(name.front()));
  return sound ? name : letter + name;
}

}  // namespace

std::string pascal_case(std::string_view name) {
  std::string made;
  bool begins = true;
  for (const char c : name) {
    if (c != '_') made += begins ? capital(c) : c;
    begins = c == '_';
  }
  return after_a_letter(std::move(made), 'X');
}

std::string camel_case(std::string_view name) {
  auto made = pascal_case(name);
  made.front() = small(made.front());
  return made;
}

std::string capital_case(std::string_view name) {
  auto made = snake_case(name);
  for (auto& c : made) c = capital(c);
  return after_a_letter(std::move(made), 'X');
}

std::string file_stem(std::string_view home) {
  home.remove_prefix(home.find_last_of('/') + 1);
  std::string made(home.substr(0, home.find('.')));
  for (auto& c : made) c = std::isalnum(static_cast<unsigned char>(c)) ? small(c) : '_';
  return after_a_letter(std::move(made), 'x');
}

std::string name_pool::claim(const std::string& wanted) {
  auto name = wanted;
  for (unsigned number = 2; !taken_.insert(name).second; ++number) name = wanted + std::to_string(number);
  return name;
}

}  // namespace bv::schema
