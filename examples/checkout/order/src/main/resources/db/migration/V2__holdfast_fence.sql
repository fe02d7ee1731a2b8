create table holdfast_fence (
    gid varchar(128) not null,
    branch_id varchar(128) not null,
    state varchar(16) not null,
    met integer not null,
    changed_at_millis bigint not null,
    primary key (gid, branch_id)
);
create index holdfast_fence_by_age on holdfast_fence (state, changed_at_millis);
