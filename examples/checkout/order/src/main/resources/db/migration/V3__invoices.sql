create table invoice (
    id uuid primary key,
    status varchar(16) not null,
    reason varchar(128)
);

create table holdfast_fence_steps (
    gid varchar(128) not null,
    branch_id varchar(128) not null,
    step integer not null,
    name varchar(128) not null,
    state varchar(16) not null,
    result text not null,
    changed_at_millis bigint not null,
    primary key (gid, branch_id, step)
);
create index holdfast_fence_steps_by_age on holdfast_fence_steps (state, changed_at_millis);
