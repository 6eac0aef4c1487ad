// client_of_tree ROOT: the TypeScript client for all contracts of this tree. The pages are written against it, and
// are a part of `bv`: so `bv client ts` can't make it.
#include <cstdio>

#include "base/schema/contract_files.hpp"
#include "tools/cli/sdk/typescript.hpp"

namespace {

using namespace bv;

result<std::string> client_of(const std::string& root) {
  BV_ASSIGN(auto texts, schema::read_schema_texts(root + "/protocols/schema", "protocols/schema"));
  for (const std::string layer : {"protocols", "actors"}) {
    BV_ASSIGN(auto of_domains, schema::read_schema_texts(root + "/" + layer, layer));
    std::erase_if(of_domains, [](const auto& file) { return file.first.find("/contracts/") == std::string::npos; });
    texts.merge(of_domains);
  }
  BV_ASSIGN(const auto all, schema::parse_contracts(texts));
  return tools::sdk::typescript_client(all);
}

}  // namespace

int main(int count, char** words) {
  const auto text = client_of(count > 1 ? words[1] : ".");
  std::fputs(text ? text->c_str() : describe(text.error()).c_str(), text ? stdout : stderr);
  return text ? 0 : 1;
}
