#include "protocols/edge/redaction/redactor.hpp"

#include <utility>

#include "protocols/edge/personal/personal_keys.hpp"
#include "protocols/edge/redaction/retraction_index.hpp"

namespace bv::edge {

result<std::optional<bytes>> redactor::redacted(const schema::struct_type& root, bytes_view message,
                                                const message_origin& origin, const visibility& reader) const {
  if (!schema::needs_redaction(root, reader.fields, keys != nullptr)) return std::optional<bytes>();
  schema::redaction rules{reader.fields};
  if (keys) rules.open = [this](std::string_view sealed) { return keys->open(sealed); };
  source_check sources{reader, origin};
  if (reader.may_read_source) rules.may_read_source = std::ref(sources);
  if (origin.contract && origin.contract->name() == "saga") {
    BV_ASSIGN(const auto run, entity_key::parse(origin.entity));
    const auto event = &root == &origin.contract->event_root() ? message : bytes_view();
    const auto secrecy = secrecy_of_run ? secrecy_of_run(run.id(), event) : run_secrecy::all_data;
    // A run's state has the same data as internal fields.
    rules.visible.secret |= secrecy == run_secrecy::none || reader.fields.internal;
    rules.shows_plain_data = secrecy == run_secrecy::binary_data;
  }
  if (!origin.version)
    rules.visible.retracted = true;
  else if (retractions)
    rules.is_retracted = [&](const schema::retraction& rule, std::string_view key,
                             std::string_view order) -> result<bool> {
      BV_ASSIGN(const auto entity, entity_key::parse(origin.entity));
      return retractions->is_retracted({*origin.contract, entity, *origin.version, key, order}, rule);
    };
  auto changed = schema::redacted(root, message, rules);
  BV_TRY(sources.outcome);
  return changed;
}

result<void> redactor::redact(const schema::struct_type& root, bytes& message, const message_origin& origin,
                              const visibility& reader) const {
  BV_ASSIGN(auto changed, redacted(root, message, origin, reader));
  if (changed) message = *std::move(changed);
  return {};
}

result<void> redactor::redact(const schema::aggregate_contract* contract, runtime::logged_event& event,
                              const visibility& reader) const {
  if (contract && contract->find_event(event.ordinal))
    return redact(contract->event_root(), event.payload, {contract, event.entity.text(), event.version}, reader);
  // The fields of such an event may be restricted in any way.
  if (!(reader.fields.internal && reader.fields.secret)) event.payload.clear();
  return {};
}

}  // namespace bv::edge
