#include "protocols/identity/contracts/audit_chain.hpp"

#include "base/sha256.hpp"

namespace bv::identity::audit {

std::string first_hash(std::string_view tenant) { return to_hex(sha256(tenant)); }

std::string next_hash(std::string_view before, std::uint64_t number, const entry& of) {
  std::string all;
  for (const auto& part : {std::string(before), std::to_string(number), std::to_string(of.at.ns / 1'000'000), of.who,
                           of.action, of.about, of.outcome, of.wire, of.network, of.detail})
    all.append(std::to_string(part.size())).append(":").append(part);
  return to_hex(sha256(all));
}

}  // namespace bv::identity::audit
