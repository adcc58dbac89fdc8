#!/usr/bin/env ruby
# The beginning of a gossip node, with Ruby's xmlrpc library (gem xmlrpc, Debian package ruby-xmlrpc).
#
# It registers, sends heartbeats, and answers handshakes. These are steps 1 and 2 of gossiprpc check.
# The comments marked NEXT say where to go on: begin with step 3, near the end.
# The page OWN-NODE.md describes all messages.
require "optparse"
require "webrick"
require "xmlrpc/client"
require "xmlrpc/server"

# Most methods answer nil, which this library refuses unless these two constants are true.
XMLRPC::Config.module_eval do
  %i[ENABLE_NIL_CREATE ENABLE_NIL_PARSER].each do |name|
    remove_const(name)
    const_set(name, true)
  end
end

options = { heartbeat: 1.0, gossip: 3.0, fail: 10.0 }
OptionParser.new do |parser|
  parser.on("--name HOST:PORT", "this node's own address")
  parser.on("--seed HOST:PORT", "address of the node to greet first")
  parser.on("--monitor HOST:PORT", "address of the monitor")
  parser.on("--provider HOST:PORT", "address of the provider, which has the member list")
  parser.on("--heartbeat SECONDS", Float, "time between heartbeats")
  parser.on("--gossip SECONDS", Float, "time between gossip rounds")
  parser.on("--fail SECONDS", Float, "silence after which a node is suspected")
end.parse!(into: options)
NAME = options.fetch(:name)
PROVIDER = options.fetch(:provider)
TIMEOUT = options[:fail] / 4 # no call may wait for ever

# The newest known version of each node: [app version, generation, heartbeat]. The generation is the
# time at which the node started. The heartbeat counts up from 0.
DIGEST = { NAME => [1, Time.now.to_i, 0] }
LOCK = Mutex.new # hold it while you use the digest, but never during a call

# Calls a method of another process, and returns its answer. call_async waits for it too, and then closes
# the connection.
def tell(address, method, *arguments)
  host, port = address.split(":")
  XMLRPC::Client.new3(host: host, port: port.to_i, path: "/RPC2", timeout: TIMEOUT).call_async(method, *arguments)
rescue StandardError => error # the other process may be dead, slow or wrong; this node lives on
  warn "#{method} to #{address} failed: #{error.message}"
end

# Returns a copy of the digest for a message, because other threads may change the digest during the call.
def copy_of_digest = LOCK.synchronize { DIGEST.transform_values(&:dup) }

# Returns the other nodes in the provider's list, as a ring that begins after this node. It can be empty.
def others
  ring = tell(PROVIDER, "getMapping") || []
  ring.rotate(ring.index(NAME) || 0) - [NAME]
end

# Returns what is known of some nodes, in the long form that handshakes use.
def states(addresses)
  DIGEST.slice(*addresses).to_h do |address, (_, generation, heartbeat)|
    [address, {
      "heartBeat" => { "heartBeatValue" => heartbeat, "generation" => generation },
      "appState" => { "IP_Port" => address, "App_version" => 1, "App_status" => "Normal" },
      "last_updated_time" => Time.now.strftime("%Y-%m-%d %H:%M:%S.%6N")
    }]
  end
end

host, port = NAME.split(":")
WEBrick::Config::HTTP[:AccessLog] = [] # otherwise it prints a line for each call
server = XMLRPC::Server.new(port.to_i, host, 100, File::NULL)

# Other nodes call these four methods. A handshake has three messages: SYN, ACK and ACK2.

# Answers with an ACK: the nodes of which this node wants to know more, and its own state.
server.add_handler("acceptSyn") do |syn, sender|
  wanted, known = LOCK.synchronize do
    newer = syn["_gDigestList"].select { |address, version| (version <=> DIGEST.fetch(address, [])).positive? }
    [newer.keys, states([NAME])]
  end
  Thread.new { tell(sender, "acceptAck", wanted, known, NAME) }
  nil
end

# Answers with an ACK2: the states that the sender wants.
server.add_handler("acceptAck") do |wanted, _known, sender|
  # NEXT (step 4): merge what the sender knows into the digest.
  told = LOCK.synchronize { states(wanted) }
  Thread.new { tell(sender, "acceptAck2", told, NAME) }
  nil
end

server.add_handler("acceptAck2") do |_known, _sender|
  nil # NEXT (step 4): merge this too.
end

server.add_handler("receiveGossip") do |_their_digest, _sender|
  nil # NEXT (step 4): take over each entry that is newer than yours.
end
Thread.new do
  server.serve # until Ctrl-C
  exit
end

tell(options[:monitor], "setMapping", NAME)
protocol = tell(PROVIDER, "setMapping", NAME) # random 1, rr 2, scrr 3, brr 4
warn "The protocol's number is #{protocol}."
Thread.new { tell(options[:seed], "acceptSyn", { "_clusterId" => 1, "_gDigestList" => copy_of_digest }, NAME) }

Thread.new do
  loop do
    sleep options[:gossip]
    Thread.new do # a gossip round
      # NEXT (step 3): choose the protocol's target among others, and call its
      # receiveGossip(copy_of_digest, NAME). The digest has no other nodes before step 4.
      # NEXT (step 5): suspect nodes that were silent for options[:fail] seconds: updateSuspectMatrix of the monitor.
    end
  end
end

loop do
  sleep options[:heartbeat]
  LOCK.synchronize { DIGEST[NAME][2] += 1 }
  Thread.new { tell(options[:monitor], "setheartbeatTime", NAME) }
end
