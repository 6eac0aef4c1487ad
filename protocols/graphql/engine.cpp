#include "protocols/graphql/engine.hpp"

#include <utility>

#include "base/sha256.hpp"
#include "protocols/graphql/checks/validation.hpp"
#include "protocols/graphql/language/parser.hpp"
#include "protocols/graphql/persisted.hpp"

namespace bv::graphql {
namespace {

/// Apollo's clients know it by these very words, and then send the document.
fault not_persisted() { return {{error_kind::not_found, "PERSISTED_QUERY_NOT_FOUND", "PersistedQueryNotFound"}}; }

}  // namespace

engine::engine(edge::door& in, settings how)
    : door(in), how_(std::move(how)), served_(schema_of(in.contracts(), in.queries())) {}

result<std::unique_ptr<engine>> engine::make(edge::door& in, settings how) {
  std::unique_ptr<engine> made(new engine(in, std::move(how)));
  const auto& file = made->how_.persisted;
  if (file.empty()) return made;
  BV_ASSIGN(const auto all, read_persisted(file));
  for (const auto& [id, text] : all) {
    const auto sound = made->read(text, true);
    if (!sound) {
      const auto& [why, at] = sound.error().front();
      return failure(error_kind::invalid, "persisted_invalid",
                     in_quotes(id) + ", line " + std::to_string(at.line) + ": " + why.message, file);
    }
    made->persisted_[id] = made->persisted_[to_hex(sha256(text))] = made->persisted_by_text_[(*sound)->text] = *sound;
  }
  return made;
}

checked<shelf::kept> engine::read(std::string_view text, bool suggests) const {
  auto written = parse(std::string(text), how_.bounds.tokens_max);
  if (!written) return tl::unexpected(std::move(written).error());
  if (auto found = validate(**written, served_->types, suggests); !found.empty())
    return tl::unexpected(std::move(found));
  return *std::move(written);
}

checked<shelf::kept> engine::document_of(const request& asked, const edge::caller& who) {
  if (!asked.query) {
    const auto id = asked.document_id.empty() ? asked.hash : asked.document_id;
    if (const auto known = persisted_.find(id); known != persisted_.end()) return known->second;
    if (auto kept = by_hash_.find(id.substr(id.starts_with("sha256:") ? 7 : 0))) return kept;
    return refused(not_persisted());
  }
  if (!asked.hash.empty() && to_hex(sha256(*asked.query)) != asked.hash)
    return refused(invalid("wrong_hash", "sha256Hash does not match the query"));
  if (const auto known = persisted_by_text_.find(*asked.query); known != persisted_by_text_.end()) return known->second;
  if (how_.persisted_only)
    return refused(
        {{error_kind::forbidden, "persisted_only", "this node runs only the persisted documents in its config"}});
  checked<shelf::kept> found = by_text_.find(*asked.query);
  if (!*found) {
    found = read(*asked.query, door.entities().allows(who, edge::element::description(), nullptr).has_value());
    if (found) by_text_.keep(*asked.query, *found);
  }
  if (found && !asked.hash.empty()) by_hash_.keep(asked.hash, *found);
  return found;
}

checked<std::shared_ptr<const plan>> engine::prepare(const request& asked, const edge::caller& who) {
  requests.fetch_add(1, std::memory_order_relaxed);
  auto made = document_of(asked, who).and_then([&](shelf::kept written) {
    return make_plan(std::move(written), asked.operation, how_.bounds);
  });
  if (!made) requests_refused.fetch_add(1, std::memory_order_relaxed);
  return made;
}

}  // namespace bv::graphql
