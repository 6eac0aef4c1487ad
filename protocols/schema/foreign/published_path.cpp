#include "protocols/schema/foreign/published_path.hpp"

namespace bv::schema {
namespace {

/// The first three were released below protocols/schema.
std::string published_folder(std::string_view domain) {
  if (domain == "notifications") return "protocols/schema/post";
  if (domain == "identity" || domain == "webhooks") return "protocols/schema/" + std::string(domain);
  return "actors/" + std::string(domain);
}

}  // namespace

std::string published_path(std::string_view contract_file) {
  constexpr std::string_view domains = "actors/domains/";
  constexpr std::string_view contracts = "/contracts/";
  const auto domain_end = contract_file.find(contracts, domains.size());
  if (!contract_file.starts_with(domains) || domain_end == std::string_view::npos) return std::string(contract_file);
  const auto domain = contract_file.substr(domains.size(), domain_end - domains.size());
  return published_folder(domain) + "/" + std::string(contract_file.substr(domain_end + contracts.size()));
}

}  // namespace bv::schema
