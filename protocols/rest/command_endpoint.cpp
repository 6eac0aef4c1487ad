// One command's way: path, headers and body become a message, the gateway is asked, the receipt becomes an answer.
//
//   If-Match "7"            the command happens only at version 7
//   If-Match *, or a list   the entity is looked at first; the command then happens only at the version that was seen
//   If-None-Match *         the command happens only if the entity does not exist yet
//   If-None-Match "7"       as the list: only at another version than 7
#include "protocols/rest/command_endpoint.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/json/envelope.hpp"
#include "base/schema/json/json.hpp"
#include "protocols/edge/intake.hpp"
#include "protocols/http/core/problem.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/negotiation.hpp"
#include "protocols/rest/leader_hint.hpp"
#include "runtime/refusal.hpp"

namespace bv::rest {
namespace {

/// What is needed from the question until the answer.
struct exchange_of_command {
  const edge::guard& entities;
  reply answer;
  const schema::aggregate_contract& contract;
  std::uint16_t success;
  schema::made_ids made = {};
  bool representation = false;
  unsigned wait_s = 0;
  std::optional<http::named_versions> only_at = {}, not_at = {};
  entity_key entity;
  runtime::command_request request = {};  // until it is asked
};
using shared_exchange = std::shared_ptr<exchange_of_command>;

response accepted(const exchange_of_command& about, const runtime::receipt& receipt, response answer) {
  add_leader_hint(answer, about.answer.who(), about.entities, about.entity);
  answer.etag = http::version_tag(receipt.version);
  answer.add("Cache-Control", "no-store");
  if (!receipt.location.empty()) answer.add("Location", receipt.location);
  if (receipt.repeated) answer.add("Idempotent-Replayed", "true");
  return answer;
}

void answer_with_receipt(const shared_exchange& about, runtime::receipt receipt) {
  about->answer.send([about, receipt = std::move(receipt)] {
    return accepted(
        *about, receipt,
        http::json_response(about->success, schema::receipt_json(about->contract, about->entity, receipt.version,
                                                                 receipt.events, about->made)));
  });
}

/// Prefer: return=representation. The state may already be a later one; its version is the tag. An entity
/// that the command ended has none: then the receipt is the answer.
void answer_with_state(const shared_exchange& about, runtime::receipt receipt) {
  about->entities.view(
      about->answer.who(), {.entity = about->entity}, [about, receipt = std::move(receipt)](auto seen) mutable {
        if (!seen || !exists(about->contract, *seen)) return answer_with_receipt(about, std::move(receipt));
        about->answer.send([about, receipt = std::move(receipt), seen = *std::move(seen)] {
          auto body = schema::to_json(about->contract.state(), seen.state, schema::instants::milliseconds);
          if (!body) return about->answer.problem_of(body.error());
          auto answer = accepted(*about, receipt, http::json_response(about->success, *std::move(body)));
          answer.etag = http::version_tag(seen.version);
          answer.add("Preference-Applied", "return=representation");
          return answer;
        });
      });
}

void answer(const shared_exchange& about, runtime::receipt receipt) {
  about->representation ? answer_with_state(about, std::move(receipt)) : answer_with_receipt(about, std::move(receipt));
}

/// A refusal that is kept under the command id says so.
response refused(const exchange_of_command& about, const error& why) {
  auto told = about.answer.problem_of(why);
  if (runtime::is_repeated(why)) told.add("Idempotent-Replayed", "true");
  return told;
}

/// Prefer: wait. The body is that of the location, and so is the tag.
void answer_with_ending(const shared_exchange& about, edge::ending ended) {
  if (!ended.of) return answer(about, std::move(ended.told));
  about->answer.send([about, ended = std::move(ended)] {
    auto body = schema::to_json(ended.of->state(), ended.made.state, schema::instants::milliseconds);
    if (!body) return about->answer.problem_of(body.error());
    auto answer = accepted(*about, ended.told, http::json_response(200, *std::move(body)));
    answer.etag = http::version_tag(ended.made.version);
    answer.add("Content-Location", ended.told.location);
    answer.add("Preference-Applied", "wait=" + std::to_string(about->wait_s));
    return answer;
  });
}

void refuse(const shared_exchange& about, error why) {
  about->answer.send([about, why = std::move(why)] { return refused(*about, why); });
}

void ask(const shared_exchange& about) {
  if (about->wait_s > 0)
    return about->entities.ask_and_wait(about->answer.who(), std::move(about->request),
                                        std::chrono::seconds(about->wait_s), [about](result<edge::ending> ended) {
                                          ended ? answer_with_ending(about, *std::move(ended))
                                                : refuse(about, std::move(ended).error());
                                        });
  about->entities.ask(about->answer.who(), std::move(about->request), [about](result<runtime::receipt> outcome) {
    if (!outcome) return refuse(about, std::move(outcome).error());
    answer(about, *std::move(outcome));
  });
}

void ask_if_version_fits(const shared_exchange& about) {
  about->entities.view(about->answer.who(), {.entity = about->entity}, [about](result<runtime::entity_view> seen) {
    if (!seen) return about->answer.fail(seen.error());
    const auto version = std::to_string(seen->version);
    if (about->only_at && !about->only_at->contain(seen->version))
      return about->answer.fail({error_kind::precondition_failed, "version_mismatch",
                                 "If-Match does not match the current version, " + version, "If-Match"});
    if (about->not_at && about->not_at->contain(seen->version))
      return about->answer.fail({error_kind::precondition_failed, "version_mismatch",
                                 "If-None-Match matches the current version, " + version, "If-None-Match"});
    about->request.expected_version = seen->version;
    ask(about);
  });
}

class command_endpoint final : public endpoint {
 public:
  command_endpoint(const environment& around, command_route route) : around_(around), route_(std::move(route)) {}

  void serve(const call& asked) const override {
    if (const auto fit = check_body(asked.asked); !fit) return asked.answer.fail(415, fit.error());
    auto prepared = prepare(asked);
    if (!prepared) return asked.answer.fail(prepared.error());
    const auto& about = *prepared;
    about->only_at || about->not_at ? ask_if_version_fits(about) : ask(about);
  }

 private:
  result<shared_exchange> prepare(const call& asked) const {
    const auto& who = asked.answer.who();
    BV_ASSIGN(const auto command_id, http::command_id_of(asked.asked, who.principal()));

    schema::message_draft draft(*route_.contract, *route_.command);
    draft.set_body(asked.asked.body);
    std::string_view id;
    for (std::size_t i = 0; i < route_.parameters.size(); ++i) {
      if (route_.parameters[i] == "id")
        id = asked.values[i];
      else
        draft.set_from_text(route_.parameters[i], asked.values[i]);
    }
    const auto names =
        edge::naming_of(command_id, route_.contract->name(), who.principal(), around_.door.contracts().placement());
    const auto made = edge::new_entity_id(route_.entity, route_.prefix, names);
    if (!made.empty()) id = made;
    if (route_.entity == schema::entity_source::principal) {
      BV_ASSIGN(id, http::required_principal(who));
    }
    BV_ASSIGN(auto entity, entity_key::make(who.tenant(), route_.contract->name(), id));

    auto about = std::make_shared<exchange_of_command>(exchange_of_command{.entities = around_.door.entities(),
                                                                           .answer = asked.answer,
                                                                           .contract = *route_.contract,
                                                                           .success = route_.success,
                                                                           .entity = entity});
    const auto prefer = asked.asked.headers.joined("Prefer");
    about->representation = http::prefers_representation(prefer);
    about->wait_s = http::preferred_wait_s(prefer, http::wait_s_max);
    about->request.entity = std::move(entity);
    about->request.command_id = command_id;
    about->request.from = asked.answer.from();
    BV_ASSIGN(about->made, edge::take_in(draft, *route_.contract, *route_.command, names, about->request));
    BV_TRY(set_conditions(asked.asked.headers, *about));
    return about;
  }

  static result<void> set_conditions(const http::header_fields& given, exchange_of_command& about) {
    // Forms send an empty field for what was not filled in.
    if (const auto named = given.joined("If-Match"); !named.empty()) {
      BV_ASSIGN(about.only_at, http::parse_versions(named, true, "If-Match"));
    }
    if (const auto named = given.joined("If-None-Match"); !named.empty()) {
      BV_ASSIGN(about.not_at, http::parse_versions(named, false, "If-None-Match"));
    }
    if (about.only_at && about.not_at) return {};
    // One version is all that the runtime has to be told.
    if (about.only_at && !about.only_at->any && about.only_at->versions.size() == 1) {
      about.request.expected_version = about.only_at->versions.front();
      about.only_at.reset();
    }
    if (about.not_at && about.not_at->any) {
      about.request.expected_version = 0;
      about.not_at.reset();
    }
    return {};
  }

  const environment& around_;
  const command_route route_;
};

/// The names in the braces of a path or a template, in order.
std::vector<std::string> names_in(std::string_view pattern) {
  std::vector<std::string> names;
  for (auto open = pattern.find('{'); open != pattern.npos; open = pattern.find('{', open + 1))
    names.emplace_back(pattern.substr(open + 1, pattern.find('}', open) - open - 1));
  return names;
}

/// Which command of which aggregate, by the names in the path.
class any_command_endpoint final : public endpoint {
 public:
  explicit any_command_endpoint(const environment& around) : around_(around) {
    for (const auto* contract : around.door.contracts().all())
      for (const auto& command : contract->commands())
        if (!command.internal)
          all_.push_back({contract->name(), command.name,
                          std::make_unique<command_endpoint>(
                              around, command_route{.contract = contract, .command = &command, .parameters = {"id"}})});
  }

  void serve(const call& asked) const override {
    const auto type = asked.values[0], command = asked.values[2];
    for (const auto& [known_type, known_command, what] : all_)
      if (known_type == type && known_command == command)
        return what->serve({asked.asked, {asked.values[1]}, asked.answer});
    const auto* contract = around_.door.contracts().find(type);
    if (!contract) return asked.answer.fail(unknown_type(type));
    std::string message = std::string(type) + " has no public command '" + std::string(command) + "'; it has ";
    std::string_view separator;
    for (const auto& [known_type, known_command, what] : all_)
      if (known_type == type) message.append(std::exchange(separator, ", ")).append(known_command);
    asked.answer.fail({error_kind::not_found, "unknown_command", std::move(message), {}});
  }

 private:
  struct one {
    std::string_view type, command;
    std::unique_ptr<command_endpoint> what;
  };
  const environment& around_;
  std::vector<one> all_;
};

}  // namespace

result<void> check_body(const request& asked) {
  if (asked.body.empty()) return {};
  if (!http::is_json(asked.headers.get("Content-Type")))
    return failure(error_kind::invalid, "unsupported_media_type", "the body must be application/json", "Content-Type");
  const auto coding = asked.headers.find("Content-Encoding");
  if (coding && !http::same_token(*coding, "identity"))
    return failure(error_kind::invalid, "unsupported_content_encoding", "the body must not be encoded",
                   "Content-Encoding");
  return {};
}

std::unique_ptr<endpoint> make_command_endpoint(const environment& around, const schema::aggregate_contract& contract,
                                                const schema::command_type& command, const schema::route& route) {
  return std::make_unique<command_endpoint>(around, command_route{.contract = &contract,
                                                                  .command = &command,
                                                                  .entity = route.entity,
                                                                  .success = route.success,
                                                                  .parameters = names_in(route.path),
                                                                  .prefix = route.prefix});
}

std::unique_ptr<endpoint> make_any_command_endpoint(const environment& around) {
  return std::make_unique<any_command_endpoint>(around);
}

}  // namespace bv::rest
