package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os/signal"
	"syscall"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"

	"holdfast.io/holdfast"
)

// runPayment is a Go instance of the payment service of examples/checkout, with GORM. Its argument is the database of that service.
func runPayment(ctx context.Context, arguments []string) {
	orm := must(gorm.Open(postgres.Open(arguments[0])))
	check(orm.Exec("create table calls_in_go (order_id text, operation text)").Error)
	client := connect(ctx, "payment")
	plain := must(holdfast.OpenSQL(ctx, client, must(orm.DB()), holdfast.DBConfig{}))
	db := plain.Map(func(ctx context.Context, tx *sql.Tx) *gorm.DB {
		session := orm.Session(&gorm.Session{Context: ctx, NewDB: true})
		session.Statement.ConnPool = tx
		return session
	})
	Payments.Serve(db, payments{})
	fmt.Println("ready")

	stopped, stop := signal.NotifyContext(ctx, syscall.SIGTERM)
	defer stop()
	<-stopped.Done()
	check(client.Close())
}

type payments struct{}

func (payments) move(tx *gorm.DB, operation string, payment Payment, available, reserved int64) error {
	update := tx.Table("account").Where("customer = ? and available_cents + ? >= 0", payment.Customer, available).Updates(map[string]any{
		"available_cents": gorm.Expr("available_cents + ?", available), "reserved_cents": gorm.Expr("reserved_cents + ?", reserved),
	})
	if update.Error == nil && update.RowsAffected == 0 {
		return holdfast.Reject("insufficient-funds", "%s cannot pay", payment.Customer)
	}
	// GORM makes this a savepoint.
	return errors.Join(update.Error, tx.Transaction(func(tx *gorm.DB) error {
		return tx.Table("calls_in_go").Create(map[string]any{"order_id": payment.OrderID, "operation": operation}).Error
	}))
}

func (p payments) Try(_ context.Context, tx *gorm.DB, payment Payment) (Payment, error) {
	return payment, p.move(tx, "try", payment, -payment.Cents, payment.Cents)
}

func (p payments) Confirm(_ context.Context, tx *gorm.DB, payment Payment) error {
	return errors.Join(p.move(tx, "confirm", payment, 0, -payment.Cents), tx.Table("payment").Create(&payment).Error)
}

func (p payments) Cancel(_ context.Context, tx *gorm.DB, payment Payment) error {
	return p.move(tx, "cancel", payment, payment.Cents, -payment.Cents)
}
