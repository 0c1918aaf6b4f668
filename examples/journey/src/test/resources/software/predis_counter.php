<?php
// For each line of input, increments a counter through the servers in SENTINELS, reads it with a new client,
// and prints the result. A client that begins with a read sends it to a replica.
require 'Predis/Autoloader.php';
Predis\Autoloader::register();

function connect()
{
    $parameters = ['password' => getenv('PASSWORD')];
    // Predis 1 sends a password to a sentinel only over a connection that it gets from the program.
    $factory = new Predis\Connection\Factory();
    $sentinels = array_map(
        fn ($port) => $factory->create(['host' => '127.0.0.1', 'port' => $port] + $parameters),
        explode(',', getenv('SENTINELS')));
    return new Predis\Client($sentinels, ['replication' => 'sentinel', 'service' => 'mymaster', 'parameters' => $parameters]);
}

error_reporting(E_ALL & ~E_DEPRECATED);
$writer = connect();
while (fgets(STDIN) !== false) {
    try {
        $writer->incr('predis');
        echo connect()->get('predis'), "\n";
    } catch (Predis\PredisException $error) {
        echo 'failed ', $error->getMessage(), "\n";
    }
}
