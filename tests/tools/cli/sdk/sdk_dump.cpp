// For contracts that no program has, as .capnp files under a folder that stands for protocols/:
//
//   sdk_dump ts FOLDER, sdk_dump bigint FOLDER     their client
//   sdk_dump echo FOLDER TYPE JSON                 a state of that type, as a node would take it and tell it
#include <cstdio>
#include <string>
#include <vector>

#include "base/schema/contract_files.hpp"
#include "base/schema/json/json.hpp"
#include "tools/cli/sdk/typescript.hpp"

namespace {

using namespace bv;

result<std::string> dump(const std::vector<std::string>& words) {
  BV_ASSIGN(const auto texts, schema::read_schema_texts(words.at(1), "protocols"));
  BV_ASSIGN(const auto all, schema::parse_contracts(texts));
  if (words[0] == "echo") {
    const auto& state = all.aggregates.at(words.at(2)).state();
    BV_ASSIGN(const auto message, schema::to_message(state, words.at(3)));
    return schema::to_json(state, message, schema::instants::milliseconds);
  }
  return tools::sdk::typescript_client(all, {.bigint = words[0] == "bigint"});
}

}  // namespace

int main(int count, char** words) {
  const auto text = dump({words + 1, words + count});
  std::fputs(text ? text->c_str() : describe(text.error()).c_str(), text ? stdout : stderr);
  return text ? 0 : 1;
}
