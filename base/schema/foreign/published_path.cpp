#include "base/schema/foreign/published_path.hpp"

#include <utility>

namespace bv::schema {
namespace {

constexpr std::pair<std::string_view, std::string_view> published_folders[] = {
#include "base/schema/published_folders.inc"
};

}  // namespace

std::string published_path(std::string_view contract_file) {
  for (const auto& [folder, published] : published_folders)
    if (contract_file.starts_with(folder)) return std::string(published).append(contract_file.substr(folder.size()));
  return std::string(contract_file);
}

}  // namespace bv::schema
