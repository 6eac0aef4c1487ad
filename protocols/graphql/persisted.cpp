#include "protocols/graphql/persisted.hpp"

#include "base/schema/json/json_tape.hpp"
#include "base/text/text_file.hpp"

namespace bv::graphql {

result<persisted_documents> read_persisted(const std::string& file) {
  constexpr std::size_t size_bytes_max = std::size_t{32} << 20;
  BV_ASSIGN(const auto text, read_text_file(file, size_bytes_max));
  const auto tape = schema::json_tape::parse(text);
  if (!tape)
    return failure(error_kind::invalid, "persisted_invalid", tape.error().message + ", at " + tape.error().context,
                   file);
  const auto wrong = [&](const std::string& what) {
    return failure(error_kind::invalid, "persisted_invalid", what + R"(; expected one object, {"ID": "query …"})",
                   file);
  };
  if (tape->root().of != schema::json_node::type::object)
    return wrong("it has " + std::string(describe(tape->root().of)));
  persisted_documents all;
  for (const auto& one : schema::children_of(tape->root())) {
    if (one.of != schema::json_node::type::text) return wrong("'" + std::string(one.key) + "' is not a document");
    if (!all.emplace(one.key, one.text).second) return wrong("'" + std::string(one.key) + "' is defined twice");
  }
  return all;
}

}  // namespace bv::graphql
