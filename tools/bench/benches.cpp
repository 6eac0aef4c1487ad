#include "tools/bench/benches.hpp"

#include "tools/bench/brokers/amqp_bench.hpp"
#include "tools/bench/brokers/kafka_bench.hpp"
#include "tools/bench/brokers/sink_bench.hpp"
#include "tools/bench/catalogue/catalogue_bench.hpp"
#include "tools/bench/disk/disk_bench.hpp"
#include "tools/bench/growth/growth.hpp"
#include "tools/bench/mqtt/mqtt_bench.hpp"
#include "tools/bench/region/region_bench.hpp"
#include "tools/bench/scale/scale_bench.hpp"
#include "tools/bench/social/social_bench.hpp"
#include "tools/bench/telemetry/telemetry_bench.hpp"
#include "tools/bench/trade/fraud_score_bench.hpp"
#include "tools/bench/trade/trade.hpp"
#include "tools/bench/webhooks/webhooks_bench.hpp"
#include "tools/server/program/included_apps.hpp"

namespace bv::bench {
namespace {

std::vector<bench> only_compiled(std::vector<bench> listed) {
  std::erase_if(listed, [](const bench& benchmark) { return benchmark.run == nullptr; });
  return listed;
}

}  // namespace

const std::vector<bench>& benches() {
  static const auto all = only_compiled({
      {"journal", "200-byte records into the journal, 512 in flight", run_journal},
      {"encryption", "records into a journal that is encrypted, 512 in flight", run_encryption},
      {"commands", "add-to-cart over 10,000 carts, in process, 1,024 in flight", BV_IF_SHOP(run_commands)},
      {"hot", "reservations of one SKU, 1,024 in flight", BV_IF_SHOP(run_hot)},
      {"http", "add-to-cart over HTTP, 64 keep-alive connections", BV_IF_SHOP(run_http)},
      {"access-http", "add-to-cart over HTTP with a token on each request, rate limits and auditing",
       BV_IF_SHOP(run_access_http)},
      {"access-token", "tokens for a client, 32 connections", BV_IF_SHOP(run_access_token)},
      {"access-policy", "an authorization decision that evaluates 100 rules", BV_IF_SHOP(run_access_policy)},
      {"tracing-sampled", "add-to-cart over HTTP, with 1% of the traces exported by OTLP",
       BV_IF_SHOP(run_tracing_sampled)},
      {"tracing-all", "the same with every trace exported", BV_IF_SHOP(run_tracing_all)},
      {"live", "CPU of a node with 10,000 idle listeners and 100 events a second", BV_IF_SHOP(run_live)},
      {"websocket-commands", "add-to-cart over 64 WebSockets", BV_IF_SHOP(run_websocket_commands)},
      {"websocket-fan-out", "one event to 10,000 WebSockets", BV_IF_SHOP(run_websocket_fan_out)},
      {"websocket-memory", "memory of 10,000 idle WebSockets", BV_IF_SHOP(run_websocket_memory)},
      {"websocket-tls-memory", "memory of 10,000 idle WebSockets with TLS", BV_IF_SHOP(run_websocket_tls_memory)},
      {"mqtt-qos0", "64-byte MQTT messages from 8 publishers to one subscriber, 160 in flight", run_mqtt_qos0},
      {"mqtt-qos1", "the same with QoS 1 and fsync, 1,024 in flight", run_mqtt_qos1},
      {"mqtt-memory", "memory of 10,000 idle MQTT devices", run_mqtt_memory},
      {"mqtt-reconnect", "10,000 MQTT devices resume their sessions after a kill -9", run_mqtt_reconnect},
      {"fleet-qos0", "1,000 MQTT publishers with one message in flight each, beside Mosquitto", run_fleet_qos0},
      {"fleet-qos1", "the same with QoS 1 and fsync", run_fleet_qos1},
      {"fleet-persistent", "the same to a persistent session", run_fleet_persistent},
      {"fleet-sessions", "memory of 1,000,000 stored MQTT sessions, and their effect on messages", run_fleet_sessions},
      {"fleet-retained", "1,000,000 retained messages to one new subscription", run_fleet_retained},
      {"fleet-offline", "commands to a device that is offline during 3 GB of other messages", run_fleet_offline},
      {"webhooks", "events of 640 carts to one quick receiver, signed and in order", BV_IF_SHOP(run_webhooks)},
      {"kafka", "events from the log through a connector to librdkafka's mock cluster", BV_IF_SHOP(run_kafka)},
      {"amqp", "the same to a quorum queue of RabbitMQ", BV_IF_SHOP(run_amqp), "BV_BENCH_AMQP_BROKER"},
      {"sink", "events from the log to tables of PostgreSQL", BV_IF_SHOP(run_sink), "BV_BENCH_POSTGRES_SERVER"},
      {"graphql-catalogue", "a page with 20 products and the cart, by GraphQL", BV_IF_SHOP(run_graphql_catalogue)},
      {"graphql-product", "a page with a product, four like it and the cart", BV_IF_SHOP(run_graphql_product)},
      {"graphql-orders", "a page with ten orders, their lines and payments, and the cart",
       BV_IF_SHOP(run_graphql_orders)},
      {"graphql-validate", "GraphiQL's introspection, parsed and validated", BV_IF_SHOP(run_graphql_validate)},
      {"grpc-commands", "add-to-cart over gRPC, 64 connections", BV_IF_SHOP(run_grpc_commands)},
      {"rpc-throughput", "add-to-cart over one RPC connection, 256 in flight", BV_IF_SHOP(run_rpc_throughput)},
      {"rpc-latency", "add-to-cart over RPC, one at a time", BV_IF_SHOP(run_rpc_latency)},
      {"workflow", "five-step Lua workflows, started and awaited over 256 HTTP connections", run_workflow},
      {"workflow-resume", "a signal to a run that has looped 100,000 times; one kill -9 per requested second",
       run_workflow_resume},
      {"transfers-spread", "money between 10,000 wallets, 1,024 transfers in flight", BV_IF_WALLET(run_transfers)},
      {"transfers-hot", "money from 10,000 wallets to one merchant, 1,024 in flight", BV_IF_WALLET(run_transfers_hot)},
      {"transfers-batch", "money between 10,000 wallets over HTTP, 2,000 transfers a request",
       BV_IF_WALLET(run_transfers_batch)},
      {"script-throughput", "a script of `bv repl`, 256 commands at a time", BV_IF_SHOP(run_script_throughput)},
      {"script-latency", "a script of `bv repl`, one command after the other", BV_IF_SHOP(run_script_latency)},
      {"latency", "one client, one command at a time", BV_IF_SHOP(run_latency)},
      {"checkout", "checkout sagas of two lines, 256 in flight", BV_IF_SHOP(run_checkout)},
      {"checkout-http", "add two lines to a cart, check out and wait for the result; 64 clients with tokens",
       BV_IF_SHOP(run_checkout_http)},
      {"checkout-taxed", "checkouts with an address, shipping, taxes, a coupon and an invoice",
       BV_IF_SHOP(run_checkout_taxed)},
      {"sale", "50,000 buyers claim 5,000 units of one SKU over HTTP, 1,000 at a time", BV_IF_SHOP(run_sale)},
      {"fraud-score", "one score of a model with 200 full trees of depth 6", BV_IF_WALLET(run_fraud_score)},
      {"catalogue-import", "import a CSV of 100,000 products, until all are in stock and searchable",
       BV_IF_SHOP(run_catalogue_import)},
      {"catalogue-search", "p99 of searches with facets in 100,000 products, over HTTP",
       BV_IF_SHOP(run_catalogue_search)},
      {"telemetry", "durable points over HTTP, 5,000 a request, beside VictoriaMetrics", BV_IF_DEVICES(run_telemetry)},
      {"telemetry-cluster", "durable points over HTTP to three nodes", BV_IF_DEVICES(run_telemetry_cluster)},
      {"telemetry-storage", "log and derived bytes per point; an hour of readings per requested second",
       BV_IF_DEVICES(run_telemetry_storage)},
      {"telemetry-chart", "30 days of a series by the hour, with ten times the series stored",
       BV_IF_DEVICES(run_telemetry_chart)},
      {"chat", "delivery p99 of 2,000 messages a second to 10,000 WebSockets in 1,000 rooms", BV_IF_CHAT(run_chat)},
      {"chat-saturation", "the same rooms with one message in flight each, beside NATS JetStream",
       BV_IF_CHAT(run_chat_saturation)},
      {"chat-history", "a history page and \"mark all read\", with 1,000 and 1,000,000 messages",
       BV_IF_CHAT(run_chat_history)},
      {"feed", "p99 of home pages among 100,000 users, cached and uncached", BV_IF_FEED(run_feed)},
      {"feed-fan-out", "time until a post is visible to an author's 100,000 followers", BV_IF_FEED(run_feed_fan_out)},
      {"memory", "a million carts, live and passivated", BV_IF_SHOP(run_memory)},
      {"memory-budget", "resident memory with 100 KiB states of ten times the memory budget", run_memory_budget},
      {"recovery", "start with a million carts on disk", BV_IF_SHOP(run_recovery)},
      {"recovery-hot", "the first read of a cart that was in use until a kill -9", BV_IF_SHOP(run_recovery_hot)},
      {"disk-log", "log bytes and CPU per shopper, beside data format 1", BV_IF_SHOP(run_disk_log)},
      {"disk-expired", "bytes left per expired command, sent one at a time", BV_IF_SHOP(run_disk_expired)},
      {"disk-steady", "size after ten retention periods of workflows, beside that after three", run_disk_steady},
      {"disk-list", "allocations of an empty consistent list on three nodes", BV_IF_SHOP(run_disk_list)},
      {"disk-backup", "bytes of an incremental backup after 1% of new data", BV_IF_SHOP(run_disk_backup)},
      {"growth-entities", "commands and checkouts, with up to a million carts stored", BV_IF_SHOP(run_growth_entities)},
      {"growth-shards", "commands and checkouts, with 1 to 64 shards", BV_IF_SHOP(run_growth_shards)},
      {"growth-state", "a small command to states of 1 to 100 KiB", run_growth_state},
      {"growth-journal", "commands and a start, with up to a million KiB in the journal", run_growth_journal},
      {"growth-history", "the first 20 events of an account that has a million", BV_IF_WALLET(run_growth_history)},
      {"growth-rare", "all events of a rare type, in a log of a million transfers", BV_IF_WALLET(run_growth_rare)},
      {"cluster-throughput", "add-to-cart over HTTP to three nodes, 1,024 in flight",
       BV_IF_SHOP(run_cluster_throughput)},
      {"cluster-latency", "add-to-cart over HTTP to three nodes, one at a time", BV_IF_SHOP(run_cluster_latency)},
      {"cluster-failover", "unavailability after a leader's kill -9; ten kills per requested second",
       BV_IF_SHOP(run_cluster_failover)},
      {"cluster-idle", "CPU of one node in an idle three-node cluster with 64 shards", run_cluster_idle},
      {"cluster-transfer", "p99 while a node that lost its data directory receives a GiB of log",
       BV_IF_SHOP(run_cluster_transfer)},
      {"cluster-region", "a primary's CPU per command with a follower region, and without",
       BV_IF_SHOP(run_cluster_region)},
      {"scale-shoppers", "disk and CPU of the busiest of 5 and 7 nodes, beside 3", BV_IF_SHOP(run_scale_shoppers)},
      {"scale-telemetry", "the same for telemetry", BV_IF_DEVICES(run_scale_telemetry)},
      {"scale-shards", "what 16, 64 and 256 shards cost a node, idle and per shopper", BV_IF_SHOP(run_scale_shards)},
      {"scale-messages", "messages and bytes per node at 3, 9 and 27 simulated nodes", BV_IF_SHOP(run_scale_messages)},
      {"sim", "the simulator: the shop on virtual time", BV_IF_SHOP(run_sim)},
  });
  return all;
}

}  // namespace bv::bench
