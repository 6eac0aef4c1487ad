#include "tools/cli/bv/access_commands.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <fstream>
#include <memory>

#include "protocols/access/crypto/json_members.hpp"
#include "protocols/access/keys/key_file.hpp"
#include "tools/cli/admin/admin_client.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/bv/above_zero.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/audit_commands.hpp"
#include "tools/cli/client/login.hpp"
#include "tools/cli/client/why_commands.hpp"
#include "tools/cli/common/exit_codes.hpp"

namespace bv::tools {
namespace {

using boost::json::object;

int exit_code_of(const std::string& command, const result<void>& done, bool as_json = false) {
  return done ? exit_done : tell_failure(command, done.error(), as_json);
}

/// A command that makes the node of this machine do an operation; its options are the operation's arguments.
class on_the_machine {
 public:
  /// `shown`: for people, the answer with each `{name}` filled in; a line whose name it has not is left out. Null: JSON.
  on_the_machine(CLI::App& to, const char* name, const char* about, invocation& call, const char* operation,
                 const char* shown)
      : app_(to.add_subcommand(name, about)) {
    kept_->node.of = call.of;
    app_->add_option("--data-dir", kept_->node.data_dir, "The node's data folder")
        ->excludes(app_->add_option("--config", kept_->node.config_file,
                                    "Or its config file; without either the default config"));
    app_->add_flag("--json", kept_->json, "One JSON object");
    app_->callback([=, kept = kept_, called = to.get_name() + " " + name, &call] {
      call.run = [=] { return exit_code_of(called, perform(*kept, operation, shown), kept->json); };
    });
  }

  CLI::Option* text(const char* option, const char* argument, const char* about) {
    return add<std::string>(option, argument, about);
  }
  CLI::Option* texts(const char* option, const char* argument, const char* about) {
    return add<std::vector<std::string>>(option, argument, about)->allow_extra_args(false);
  }
  CLI::Option* number(const char* option, const char* argument, const char* about) {
    return add<double>(option, argument, about);
  }
  CLI::Option* flag(const char* option, const char* argument, const char* about) {
    return app_->add_flag_callback(
        option, [kept = kept_, argument] { kept->arguments[argument] = true; }, about);
  }
  void tenant() { text("--tenant", "tenant", "Of which tenant; default: default"); }
  void who(const char* about) {
    text("who", "who", about)->required();
    flag("--principal", "principal", "It is a principal, although it looks like an e-mail address");
    tenant();
  }

 private:
  struct asked {
    node_place node;
    bool json = false;
    object arguments;
  };

  template <class T>
  CLI::Option* add(const char* option, const char* argument, const char* about) {
    return app_->add_option_function<T>(
        option, [kept = kept_, argument](const T& said) { kept->arguments[argument] = boost::json::value_from(said); },
        about);
  }

  static result<void> perform(const asked& what, const char* operation, const char* shown) {
    BV_ASSIGN(const auto data_dir, data_dir_of(what.node));
    const auto said = ask_node(
        data_dir, operation, what.arguments, [](const object&) {}, std::chrono::seconds{60});
    if (!said && said.error().code == "no_such_operation")
      return failure(error_kind::invalid, "access_off",
                     "this node believes everybody; that takes [auth] mode = \"jwt\"");
    if (!said) return failure(said.error());
    if (what.json || !shown) return print_json(*said), result<void>();
    for (auto line : split(shown, '\n')) {
      const auto open = line.find('{'), size = line.find('}') - open;
      if (const auto value = access::text_in(*said, line.substr(open + 1, size - 1)); !value.empty())
        std::puts(line.replace(open, size + 1, value).c_str());
    }
    return {};
  }

  CLI::App* const app_;
  const std::shared_ptr<asked> kept_ = std::make_shared<asked>();
};

void add_rights(CLI::App& access, invocation& call) {
  const auto file = std::make_shared<std::string>();
  auto* init = access.add_subcommand("init", "Make a key file; each node of a cluster gets a copy");
  init->add_option("file", *file, "As [access] key_file will name it")->required();
  init->callback(
      [file, &call] { call.run = [file] { return exit_code_of("access init", access::key_file::create(*file)); }; });

  on_the_machine invite(access, "invite",
                        "Make an account, as the first admin's, or give one more roles; prints a link that lets him in",
                        call, "access-invite", "he is {id}, and chooses how to log in here, within an hour:\n{link}");
  invite.text("email", "email", "His address")->required();
  invite.texts("--role", "roles", "As admin or staff; as often as needed");
  invite.flag("--without-codes", "without_codes",
              "Take his second factor away: he has lost it, and his recovery codes");
  invite.tenant();

  on_the_machine client(
      access, "client", "Register a client of the provider, or register it anew; prints its secret, once", call,
      "access-client", "client_id:     {client_id}\nclient_secret: {client_secret}\nissuer:        {issuer}");
  client.text("id", "id", "Small letters, digits and hyphens")->required();
  client.text("--name", "name", "As people are told it");
  client.texts("--redirect", "redirects", "Where people may be sent after a login or a logout; as often as needed");
  client.texts("--scope", "scopes", "What it may ask for, as cart:read or '*:any'; as often as needed");
  client.texts("--role", "roles", "Its own, for client credentials; as often as needed");
  client.text("--secret-from", "secret_from", "Its secret is kept at file:PATH, env:NAME or vault:MOUNT/PATH#FIELD");
  client.flag("--public", "public", "It can keep no secret: a page, or an app");
  client.flag("--trusted", "trusted", "It is your own: people are not asked for their consent");
  client.flag("--device", "device", "It may let people log in on another device");
  client.tenant();

  on_the_machine key(access, "key", "Make an API key; prints it, once", call, "access-key", "{key}");
  key.who("As whom it acts: a program's name, or a person");
  key.texts("--role", "roles", "Of a program; as often as needed");
  key.texts("--scope", "scopes", "No more than these; default: all of its roles");
  key.text("--name", "name", "What it is for");
  key.number("--days", "days", "It lasts; default: 90")->check(above_zero("a number of days, as 30"));

  on_the_machine(access, "rotate", "Make new keys for signing tokens", call, "access-rotate",
                 "the new keys sign from {signs_from}")
      .flag("--now", "now", "The old ones may be known: drop them, and so all access tokens");
}

void add_questions(CLI::App& access, invocation& call) {
  const auto asked = std::make_shared<why_options>();
  auto* why =
      add_client(access, "why", "Whether somebody may do something, and which rule says so; exit code 1 if not", call,
                 [asked](rpc::node_client& node, const client_manner& how) { return run_why(node, *asked, how); });
  why->add_option("who", asked->who, "A principal, or a person's e-mail address")->required();
  why->add_option("entity", asked->entity, "TYPE/ID, as cart/bob; query for a query")->required();
  why->add_option("action", asked->action, "A command, read, listen or notify; or the query's name")->required();
  why->add_option("input", asked->input, "The command's fields, as JSON");
  why->add_option("--roles", asked->roles, "With spaces between them; default: the person's, else customer");

  const auto table = std::make_shared<std::string>();
  add_client(access, "test", "Hold a table of expected answers against the node; exit code 1 if one is another", call,
             [table](rpc::node_client& node, const client_manner& how) { return run_access_test(node, *table, how); })
      ->add_option("file", *table, "CSV with the columns who, entity, action, expect; roles and input if needed")
      ->required();
}

void add_audit(CLI::App& app, invocation& call) {
  auto* audit = app.add_subcommand("audit", "The trail of refusals, privileged acts, logins and changes of rights");
  audit->require_subcommand(1);
  add_client(*audit, "export", "Print it as JSON lines", call, run_audit_export);
  const auto noted = std::make_shared<std::string>(), file = std::make_shared<std::string>();
  auto* verify = add_client(
      *audit, "verify", "Prove that no entry was changed, left out or moved; exit code 1 if one was", call,
      [noted](rpc::node_client& node, const client_manner& how) { return run_audit_verify(node, *noted, how); });
  verify->add_option("file", *file, "An export; default: the node's own trail")->check(CLI::ExistingFile);
  verify->add_option("--hash", *noted, "That an earlier run has printed: it has to be in the trail");
  audit->callback([=, &call] {
    if (file->empty()) return;
    call.run = [=, as_json = verify->count("--json") > 0] {
      std::ifstream lines(*file, std::ios::binary);
      return exit_code_of("audit verify", run_audit_verify(lines, *noted, usual_manner(as_json)), as_json);
    };
  });
}

void add_privacy(CLI::App& app, invocation& call) {
  auto* privacy = app.add_subcommand("privacy", "What is kept of a person");
  privacy->require_subcommand(1);
  constexpr const char* who = "His e-mail address, or his principal";
  on_the_machine(*privacy, "export", "Print all that belongs to him, as JSON", call, "privacy-export", nullptr)
      .who(who);
  on_the_machine erase(*privacy, "erase",
                       "Destroy his key: what is personal can never be read again, in no backup either", call,
                       "privacy-erase", "{erased} is erased");
  erase.who(who);
  erase.flag("--yes", "yes", "It can't be undone")->required();
}

void add_login(CLI::App& app, invocation& call) {
  const auto asked = std::make_shared<login_options>();
  auto* login = app.add_subcommand("login", "Log in at a node's provider, with a browser on any device");
  auto* url = login->add_option("url", asked->url, "As its [access] url");
  login->add_option("--connect", asked->connect,
                    "HOST:PORT of its RPC: commands with the same --connect are then sent as you");
  login->add_option("--tenant", asked->tenant, "Yours")->capture_default_str();
  login->add_option("--scope", asked->scope, "No more than these, with spaces between them")->capture_default_str();
  login->add_option("--ca", asked->authority, "PEM file of the authority that the node's certificate is from");
  auto* print = login->add_flag("--print-token")
                    ->description("Print the access token of the login that there is, as for curl")
                    ->excludes(url);
  const auto log_in_or_print = [=]() -> result<void> {
    const auto remark = usual_manner(false).remark;
    if (print->count() == 0 && asked->url.empty())
      return failure(error_kind::invalid, "bad_address", "say where, as in bv login https://shop.example");
    if (print->count() == 0) return log_in(*asked, remark).map([&] { remark("logged in"); });
    BV_ASSIGN(const auto kept, login_for(std::nullopt));
    if (!kept) return failure(error_kind::not_found, "not_logged_in", "there is no login");
    return std::puts(kept->token.c_str()), result<void>();
  };
  login->callback([=, &call] { call.run = [=] { return exit_code_of("login", log_in_or_print()); }; });
  app.add_subcommand("logout", "End the login")->callback([&call] {
    call.run = [] { return exit_code_of("logout", log_out()); };
  });
}

}  // namespace

void add_access_commands(CLI::App& app, invocation& call) {
  auto* access = app.add_subcommand("access", "Who may come in, and what he may do");
  access->require_subcommand(1);
  add_rights(*access, call);
  add_questions(*access, call);
  add_audit(app, call);
  add_privacy(app, call);
  add_login(app, call);
}

}  // namespace bv::tools
