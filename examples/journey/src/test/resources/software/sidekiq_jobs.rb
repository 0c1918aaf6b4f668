# A worker or a producer of Sidekiq. JobQueue describes the arguments, input and output.
require "openssl"
require "sidekiq"
$stdout.sync = true
Redis.silence_deprecations = true

class NumberJob
  include Sidekiq::Worker

  def perform(number)
    $stdout.write("done #{number}\n")
  end
end

# With the variable SENTINELS, the port is ignored. The certificates of the test name no host.
def connection(port)
  return {url: "redis://127.0.0.1:#{port}"} unless ENV["SENTINELS"]
  password = ENV["PASSWORD"]
  {
    url: "redis://mymaster", password: password,
    sentinels: ENV["SENTINELS"].split(",").map { |each| {host: "127.0.0.1", port: each.to_i, password: password} },
    ssl: ENV.key?("AUTHORITY"), ssl_params: {ca_file: ENV["AUTHORITY"], verify_hostname: false}
  }
end

if Sidekiq.server?
  Sidekiq.logger.level = Logger::WARN
  Sidekiq.redis = connection(ENV["PORT"])
elsif ARGV[0] == "work"
  exec({"PORT" => ARGV[1]}, "sidekiq", "-r", File.expand_path(__FILE__), "-c", "2", "-q", "default", "-q", "low")
else
  clients = Hash.new do |known, port|
    known[port] = Sidekiq::Client.new(Sidekiq::RedisConnection.create(connection(port)))
  end
  $stdin.each_line do |line|
    port, number = line.split
    clients[port].push("class" => NumberJob, "args" => [number], "queue" => number.to_i.even? ? "default" : "low")
    puts "acknowledged"
  rescue Redis::BaseError, SystemCallError, OpenSSL::SSL::SSLError => error # redis-rb does not wrap errors of a handshake.
    puts "failed #{error}"
  end
end
