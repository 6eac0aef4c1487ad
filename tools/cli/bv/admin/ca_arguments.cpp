#include "tools/cli/bv/admin/ca_arguments.hpp"

#include <memory>

#include "tools/cli/admin/ca_command.hpp"

namespace bv::tools {

void add_ca_commands(CLI::App& admin, std::function<int()>& run) {
  auto* ca = admin.add_subcommand("ca", "Manage the certificates of cluster nodes");
  ca->require_subcommand(1);
  const auto asked = std::make_shared<ca_options>();
  const auto add = [&](const char* name, const char* about, int (*command)(const ca_options&)) {
    auto* made = ca->add_subcommand(name, about);
    made->add_flag("--json", asked->json, "Print one JSON object per certificate");
    made->callback([asked, command, &run] { run = [asked, command] { return command(*asked); }; });
    return made;
  };

  auto* init = add("init", "Create the certificate authority (CA) that the nodes trust", run_ca_init_command);
  init->add_option("--folder", asked->authority.folder, "Directory for ca.crt and ca.key; nodes need only ca.crt")
      ->required();
  init->add_option("--name", asked->authority.name, "The CA's common name")->capture_default_str();
  init->add_option("--days", asked->authority.days, "Validity in days")->capture_default_str();

  auto* issue = add("issue", "Issue a certificate and its key", run_ca_issue_command);
  issue->add_option("--ca", asked->certificate.authority, "Directory of the CA")->required();
  issue->add_option("--node", asked->certificate.node, "The node's [node] id; the files are NAME.crt and NAME.key")
      ->required();
  issue->add_option("--host", asked->certificate.hosts, "An additional host name or IP address; repeatable");
  issue->add_option("--out", asked->certificate.out, "Output directory")->required();
  issue->add_option("--days", asked->certificate.days, "Validity in days, limited by that of the CA")
      ->capture_default_str();
  issue->add_option("--role", asked->certificate.role, "node or client; a client certificate cannot join the cluster")
      ->capture_default_str();
  issue->add_option("--region", asked->certificate.region,
                    "Issue the node's [region] certificate for this region; the files are NAME.REGION.crt and .key");

  auto* renew = add("renew", "Reissue a certificate in place; a running node reloads it", run_ca_renew_command);
  renew->add_option("--ca", asked->renewal.authority, "Directory of the CA")->required();
  renew->add_option("--certificate", asked->renewal.certificate, "The certificate file")->required();
  renew->add_option("--days", asked->renewal.days, "Validity in days from now")->capture_default_str();
  renew->add_flag("--new-key", asked->renewal.new_key, "Replace the key too, in NAME.key beside it");

  auto* show = add("show", "Print the details of certificates", run_ca_show_command);
  show->add_option("file", asked->files, "PEM files")->required();
}

}  // namespace bv::tools
