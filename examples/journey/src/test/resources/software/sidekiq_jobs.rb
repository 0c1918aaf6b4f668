# A worker or a producer of Sidekiq. JobQueue describes the arguments, input and output.
require "sidekiq"
$stdout.sync = true
Redis.silence_deprecations = true

class NumberJob
  include Sidekiq::Worker

  def perform(number)
    $stdout.write("done #{number}\n")
  end
end

if Sidekiq.server?
  Sidekiq.logger.level = Logger::WARN
elsif ARGV[0] == "work"
  exec({"REDIS_URL" => "redis://127.0.0.1:#{ARGV[1]}"}, "sidekiq", "-r", File.expand_path(__FILE__), "-c", "2", "-q", "default", "-q", "low")
else
  clients = Hash.new do |known, port|
    known[port] = Sidekiq::Client.new(Sidekiq::RedisConnection.create(url: "redis://127.0.0.1:#{port}"))
  end
  $stdin.each_line do |line|
    port, number = line.split
    clients[port].push("class" => NumberJob, "args" => [number], "queue" => number.to_i.even? ? "default" : "low")
    puts "acknowledged"
  rescue Redis::BaseError => error
    puts "failed #{error}"
  end
end
