#include "tools/server/node/operations/reencrypt_operation.hpp"

#include <boost/json.hpp>

#include "tools/server/node/encryption/key_usage.hpp"
#include "tools/server/node/operations/bad_arguments.hpp"

namespace bv::tools {
namespace {

class reencrypt_operation final : public admin::operation {
 public:
  reencrypt_operation(const node_config& config, std::shared_ptr<const storage::file_cipher> cipher)
      : config_(config), cipher_(std::move(cipher)) {}

  [[nodiscard]] std::string_view name() const override { return "reencrypt"; }
  [[nodiscard]] bool alone() const override { return true; }

  result<boost::json::object> run(const boost::json::object& arguments, const admin::running& context) override {
    constexpr std::int64_t million = 1'000'000;
    if (!cipher_)
      return failure(error_kind::invalid, "data_not_encrypted", "this node has no [storage] encryption_key_file");
    storage::backup_task task;
    bool only_check = false;
    for (const auto& [key, value] : arguments) {
      if (key == "check" && value.is_bool())
        only_check = value.get_bool();
      else if (key == "rate_mb" && value.is_int64() && value.get_int64() >= 1 && value.get_int64() <= million)
        task.bytes_per_s_max = static_cast<std::uint64_t>(value.get_int64() * million);
      else if (key == "key" && value.is_string())
        BV_TRY(check_is_current(std::string(value.get_string())));
      else
        return bad_arguments(R"(expected "check", true or false; "rate_mb", 1 to 1000000; or "key", a key's ID)",
                             std::string(key));
    }
    BV_ASSIGN(const auto key_file, storage::file_cipher::read_keys(config_.storage.encryption_key_file));
    BV_TRY(check_is_current(key_file->key_ids().front()));
    task.cipher = cipher_;
    task.stop = context.stop;
    task.on_progress = [&](const storage::backup_progress& step) {
      context.progress({{"doing", step.doing}, {"done_bytes", step.done_bytes}, {"total_bytes", step.total_bytes}});
    };
    return reencrypt_data_dir(config_, task, only_check);
  }

 private:
  /// Otherwise the command would succeed, and the operator would delete the key that all files have.
  [[nodiscard]] result<void> check_is_current(const std::string& key_id) const {
    const auto loaded = cipher_->key_ids().front();
    if (key_id == loaded) return {};
    return failure(error_kind::conflict, "encryption_key_not_loaded",
                   "the node still encrypts with the key " + loaded + "; restart it with " + key_id +
                       " as the first key of its key file",
                   config_.storage.encryption_key_file);
  }

  const node_config config_;
  const std::shared_ptr<const storage::file_cipher> cipher_;
};

}  // namespace

std::unique_ptr<admin::operation> make_reencrypt_operation(const node_config& config,
                                                           std::shared_ptr<const storage::file_cipher> cipher) {
  return std::make_unique<reencrypt_operation>(config, std::move(cipher));
}

}  // namespace bv::tools
