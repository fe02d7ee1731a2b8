// A payment platform that uses dtm's unmodified Go client and knows nothing of Holdfast.
//
// A bank is a participant. A shop moves money through the bank of its protocol, in all five transaction modes, until it gets SIGTERM.
// On SIGUSR1 it also begins transfers that cannot finish during the outage.
package main

import (
	"database/sql"
	"flag"
	"log"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/dtm-labs/client/dtmcli/dtmimp"
	"github.com/dtm-labs/dtmdriver"
	gozero "github.com/dtm-labs/dtmdriver-gozero"
	"github.com/dtm-labs/logger"
	_ "github.com/go-sql-driver/mysql"
	"github.com/zeromicro/go-zero/core/discov"
)

var (
	role        = flag.String("role", "", "bank-http, bank-grpc, shop-http or shop-grpc")
	listen      = flag.String("listen", "", "HOST:PORT of this process")
	etcd        = flag.String("etcd", "", "HOST:PORT of etcd")
	coordinator = flag.String("coordinator", "", "shop: address of the coordinator")
	bank        = flag.String("bank", "", "shop: address of the bank, to which the name of a step is appended")

	database = dtmcli.DBConf{Driver: "mysql", Db: "bank"}
	db       *sql.DB
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	flag.StringVar(&database.Host, "db-host", "", "host of MariaDB")
	flag.Int64Var(&database.Port, "db-port", 0, "port of MariaDB")
	flag.StringVar(&database.User, "user", "", "user of MariaDB and etcd")
	flag.StringVar(&database.Password, "password", "", "password of that user")
	flag.Parse()
	logger.InitLog("warn")

	var err error
	db, err = dtmimp.StandaloneDB(database)
	must(err)
	db.SetMaxIdleConns(8)

	switch *role {
	case "bank-http":
		serveHTTPBank()
	case "bank-grpc":
		useDiscovery()
		serveGrpcBank()
	case "shop-http":
		runShop("http", httpClient{})
	case "shop-grpc":
		useDiscovery()
		runShop("grpc", grpcClient{})
	default:
		log.Fatalf("unknown role %q; see -help", *role)
	}
}

func useDiscovery() {
	discov.RegisterAccount([]string{*etcd}, database.User, database.Password)
	must(dtmdriver.Use(gozero.DriverName))
}
